namespace Wetware.Protocol.Queues;

/// <summary>What a copy in the outbox of a subscriber needs, beside its content and priority, to be published again.</summary>
/// <param name="Group">The number of its message group; 0 for none.</param>
/// <param name="Due">The date at which its delay ends, in Unix milliseconds; 0 if it has none.</param>
/// <param name="TimeToLive">The milliseconds that are left; 0 for no limit.</param>
internal sealed record CopyTerms(ulong Group, ulong Due, ulong TimeToLive);
