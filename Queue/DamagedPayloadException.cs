namespace Wetware.Queue;

/// <summary>A query needs a payload that is damaged on this replica. The <c>QueueMachine</c> is unchanged, and remains usable.</summary>
/// <param name="payload">The payload.</param>
internal sealed class DamagedPayloadException(DamagedPayload payload) : IOException($"{payload.Name} is damaged")
{
    /// <summary>The payload.</summary>
    public DamagedPayload Payload { get; } = payload;
}
