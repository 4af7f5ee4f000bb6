namespace Wetware.Host.Services.Channels;

/// <summary>The limits of channels, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum number of channels of one node. Each takes about a hundred bytes besides its values. When there are this many, creating
    /// another one fails as overloaded.
    /// </summary>
    public const int ChannelsMax = 16_384;

    /// <summary>The maximum number of values in the buffer of one channel, which are in memory. A larger buffer is refused.</summary>
    public const int ChannelItemsMax = 65_536;

    /// <summary>
    /// The maximum number of sends that wait at one channel, and separately of receives. Each is a call in progress. Further calls fail as
    /// overloaded.
    /// </summary>
    public const int ChannelWaitersMax = 1_024;

    /// <summary>
    /// The maximum size in bytes of one value, including its overhead. Larger values are refused. Send a capability that provides them
    /// instead.
    /// </summary>
    public const long ChannelValueBytesMax = 1L << 20;

    /// <summary>The most bytes of further values that one receive takes, with their overhead. They are lost if its connection breaks.</summary>
    public const int ChannelMoreBytesMax = 64 << 10;

    /// <summary>The approximate memory of a value in bytes, without its content.</summary>
    public const int ChannelValueOverheadBytes = 256;

    /// <summary>The approximate memory of a capability in a value, in bytes.</summary>
    public const int ChannelCapabilityBytes = 256;

    /// <summary>The maximum number of bytes in the buffer of one channel: several of the largest values.</summary>
    public const long ChannelBytesMax = 16L << 20;

    /// <summary>
    /// The maximum size in bytes of the values in all channels of one node, including waiting sends. Beyond it, sends fail as overloaded.
    /// </summary>
    public const long ChannelsBytesMax = 64L << 20;
}
