namespace Wetware.Host.Services.Channels;

/// <summary>A value on its way through a <see cref="ChannelState{T}"/>. Only the channel changes it.</summary>
/// <param name="value">The value.</param>
/// <param name="bytes">The size in bytes that the value counts against the channel's limits.</param>
internal class ChannelSend<T>(T value, long bytes)
{
    public T Value { get; } = value;

    public long Bytes { get; } = bytes;

    /// <summary>The state of the send. It is done as soon as the value is in the buffer.</summary>
    public ChannelOutcome Outcome { get; internal set; }

    /// <summary>
    /// Whether the value has entered the buffer, which completes the send. It stays true after a receiver has been given the value. A value
    /// that passes directly from a waiting sender to a receiver is never accepted.
    /// </summary>
    public bool IsAccepted { get; internal set; }

    /// <summary>The sequence number of the value among all values sent to the channel.</summary>
    internal ulong Order { get; set; }

    /// <summary>The value's node in the buffer or in the list of waiting sends; null if it is in neither.</summary>
    internal LinkedListNode<ChannelSend<T>>? Place { get; set; }

    /// <summary>Whether the value has been handed to a receiver, which must still take or return it.</summary>
    internal bool IsHanded { get; set; }

    /// <summary>Whether the sender cancelled the send after the value had been handed to a receiver.</summary>
    internal bool IsCalledOff { get; set; }
}
