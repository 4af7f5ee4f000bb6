namespace Wetware.Client;

/// <summary>A message of a topic.</summary>
/// <param name="Data">The content of the message.</param>
/// <param name="Lost">
/// How many messages the node has dropped since the previous delivery, because the subscriber's buffer was full. The node drops the newest
/// messages and reports that at once, so the dropped messages may have been published after this one.
/// </param>
public readonly record struct TopicMessage(ReadOnlyMemory<byte> Data, ulong Lost);
