namespace Wetware.Rpc.Transport;

/// <summary>A received frame exceeds a limit. The connection ends with <see cref="CloseKind.FrameTooLarge"/>.</summary>
public sealed class FrameException(string message) : Exception(message);
