namespace Wetware.Rpc;

/// <summary>Why a connection ended.</summary>
public enum CloseKind
{
    /// <summary>This side closed it.</summary>
    Local,

    /// <summary>The peer closed it between two frames.</summary>
    PeerClosed,

    /// <summary>The stream ended inside a frame: the peer stopped or was disconnected while it was sending.</summary>
    EndInsideFrame,

    /// <summary>A frame was larger than allowed, or had too many segments.</summary>
    FrameTooLarge,

    /// <summary>A message could not be decoded.</summary>
    Malformed,

    /// <summary>The peer broke a rule of the RPC protocol.</summary>
    ProtocolError,

    /// <summary>The peer reported that this side broke a rule.</summary>
    AbortedByPeer,

    /// <summary>Receiving failed.</summary>
    ReceiveFailed,

    /// <summary>Sending failed.</summary>
    SendFailed,

    /// <summary>The peer makes calls but does not read the answers.</summary>
    SendQueueFull,

    /// <summary>An unexpected error on this side. It is a bug in this library. Please report it.</summary>
    Fault,

    /// <summary>The peer sent nothing for too long while calls waited for it: it is frozen or cut off.</summary>
    Silent,

    /// <summary>The peer made this side hold more memory than its <see cref="MemoryQuota"/> allows.</summary>
    MemoryFull,
}
