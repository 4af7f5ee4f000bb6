namespace Wetware.Host.Membership;

/// <summary>A message for a topic, on its way to the gossip loop.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Data">The message.</param>
internal sealed record Publication(string Topic, ReadOnlyMemory<byte> Data)
{
    /// <summary>Completes when the gossip loop has sent it.</summary>
    public TaskCompletionSource Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
