namespace Wetware.Client;

/// <summary>What the values of a <see cref="JsonPayloadSerializer{T}"/> are for. That decides what is refused.</summary>
internal enum JsonUse
{
    /// <summary>A queue's message.</summary>
    Message,

    /// <summary>A machine's command or query.</summary>
    Request,

    /// <summary>A machine's reply, as a caller reads it or as it answers a query. It can be null.</summary>
    Reply,

    /// <summary>The reply to a command. The command has taken effect, so its reply is not refused for what it loses.</summary>
    Outcome,

    /// <summary>A message that a machine publishes. Its state has changed already, so it is not refused for what it loses.</summary>
    Effect,
}
