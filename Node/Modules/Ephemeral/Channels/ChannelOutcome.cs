namespace Wetware.Host.Services.Channels;

/// <summary>The state of a send or a receive.</summary>
internal enum ChannelOutcome
{
    /// <summary>The send or receive is still waiting.</summary>
    Pending,

    /// <summary>The receive has been given a value, which it must take or return.</summary>
    Handed,

    /// <summary>The value was sent or received.</summary>
    Done,

    /// <summary>The send or receive was cancelled before it took effect: nothing was sent or received.</summary>
    Withdrawn,

    /// <summary>The channel is closed.</summary>
    Closed,

    /// <summary>Too many sends or receives already wait at the channel.</summary>
    Refused,
}
