namespace Wetware.Client;

/// <summary>A message of a topic.</summary>
/// <param name="Data">The content of the message.</param>
/// <param name="Lost">How many messages before it were dropped because the subscriber was slow.</param>
public readonly record struct TopicMessage(ReadOnlyMemory<byte> Data, ulong Lost);
