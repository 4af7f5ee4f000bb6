namespace Wetware.Client;

/// <summary>What the values of a <see cref="JsonPayloadSerializer{T}"/> are for. That decides what is refused.</summary>
internal enum JsonUse
{
    /// <summary>A queue's message.</summary>
    Message,

    /// <summary>A machine's command or query.</summary>
    Request,

    /// <summary>A machine's reply. It can be null.</summary>
    Reply,

    /// <summary>A message that a machine publishes. Its state has changed already, so it is not refused for what it loses.</summary>
    Effect,
}
