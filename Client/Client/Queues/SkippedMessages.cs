namespace Wetware.Client;

/// <summary>Consecutive messages that were removed before a reader reached them: by retention, a limit, a purge or an ack.</summary>
/// <param name="First">The offset of the first one.</param>
/// <param name="Count">Their number, at least 1.</param>
public readonly record struct SkippedMessages(ulong First, ulong Count);
