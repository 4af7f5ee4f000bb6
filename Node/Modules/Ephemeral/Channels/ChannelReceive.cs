namespace Wetware.Host.Services.Channels;

/// <summary>A receive from a <see cref="ChannelState{T}"/>. Only the channel changes it.</summary>
internal class ChannelReceive<T>
{
    public ChannelOutcome Outcome { get; internal set; }

    /// <summary>The value that it has been given; null if there is none.</summary>
    public ChannelSend<T>? Held { get; internal set; }

    /// <summary>The receive's node in the list of waiting receives; null if it is not waiting.</summary>
    internal LinkedListNode<ChannelReceive<T>>? Place { get; set; }
}
