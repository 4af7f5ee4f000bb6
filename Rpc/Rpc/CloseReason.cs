namespace Wetware.Rpc;

/// <summary>Why a connection ended: a kind for programs and a sentence for people. A connection keeps its first reason.</summary>
/// <param name="Kind">The category of the reason.</param>
/// <param name="Text">The reason as a sentence for people.</param>
public sealed record CloseReason(CloseKind Kind, string Text)
{
    /// <summary>The reason for an unexpected exception, which is a bug.</summary>
    internal static CloseReason Fault(Exception fault) => new(CloseKind.Fault, $"this side is at fault: {fault}");

    /// <summary>The error with which calls over this connection fail.</summary>
    public RpcException ToException() => new(RpcErrorType.Disconnected, Text);

    /// <inheritdoc/>
    public override string ToString() => $"{Kind}: {Text}";
}
