namespace Wetware.Client;

/// <summary>What the values of a <see cref="JsonPayloadSerializer{T}"/> are for. That decides where the names of their enums go.</summary>
internal enum JsonUse
{
    /// <summary>A queue's message.</summary>
    Message,

    /// <summary>A machine's command or query.</summary>
    Request,

    /// <summary>A machine's reply to a command or a query. It can be null.</summary>
    Reply,
}
