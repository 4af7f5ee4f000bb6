namespace Wetware.Host.Services.Channels;

/// <summary>A value on its way through a <see cref="ChannelState{T}"/>. Only the channel changes it.</summary>
/// <param name="value">The value.</param>
/// <param name="bytes">The size for the limits.</param>
internal class ChannelSend<T>(T value, long bytes)
{
    public T Value { get; } = value;

    public long Bytes { get; } = bytes;

    /// <summary>The state of the send. It is done as soon as the value is in the buffer.</summary>
    public ChannelOutcome Outcome { get; internal set; }

    /// <summary>Whether the channel owns the value: it is in the buffer, or a receiver has been given it.</summary>
    public bool IsAccepted { get; internal set; }

    /// <summary>Its position among all values of the channel.</summary>
    internal ulong Order { get; set; }

    /// <summary>Its place in a list; null if it is in none.</summary>
    internal LinkedListNode<ChannelSend<T>>? Place { get; set; }

    /// <summary>Whether a receiver has been given it.</summary>
    internal bool IsHanded { get; set; }

    /// <summary>Whether its sender cancelled it after a receiver had been given it.</summary>
    internal bool IsCalledOff { get; set; }
}
