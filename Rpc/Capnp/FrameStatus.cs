namespace Wetware.Capnp;

/// <summary>The result of reading the first bytes of a frame: a message that starts with its table of segment sizes.</summary>
internal enum FrameStatus
{
    /// <summary>The segment table is incomplete.</summary>
    NeedMore,

    /// <summary>The segment table is complete and within the limits.</summary>
    Ready,
}
