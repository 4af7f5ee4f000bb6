namespace Wetware.Client;

/// <summary>The operations that a reference to a channel allows.</summary>
public enum ChannelRights
{
    /// <summary>Send.</summary>
    Send,

    /// <summary>Send and close.</summary>
    SendAndClose,

    /// <summary>Close.</summary>
    Close,

    /// <summary>Receive.</summary>
    Receive,
}
