namespace Wetware.Host.Access;

/// <summary>The cluster's policy at some time.</summary>
/// <param name="Text">Its text; empty for none.</param>
/// <param name="Version">The position after it in the queue of policies; zero if none was stored.</param>
internal sealed record StoredPolicy(string Text, ulong Version);
