namespace Wetware.Protocol.Machines;

/// <summary>The hash of all values of one member in a machine's state, or in its replies and messages.</summary>
/// <param name="Id">Equal in all builds that can compare this member.</param>
/// <param name="Hash">The hash.</param>
/// <param name="Path">Names the member in errors.</param>
/// <param name="IsOfResults">Whether it belongs to replies and messages.</param>
internal readonly record struct MemberDigest(ulong Id, ulong Hash, string Path, bool IsOfResults);
