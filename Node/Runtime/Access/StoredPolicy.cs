namespace Wetware.Host.Access;

/// <summary>The cluster's policy at some time.</summary>
/// <param name="Text">Its text; empty for none.</param>
/// <param name="Version">Its offset in the reserved queue that stores the policies, plus one; zero if no policy was ever stored.</param>
internal sealed record StoredPolicy(string Text, ulong Version);
