namespace Wetware.Rpc.Flow;

/// <summary>
/// Decides how many bytes of streaming calls to one object may be in flight. Pure: the caller passes the time. One instance serves one
/// stream. Not safe for concurrent use.
/// </summary>
internal interface IFlowController
{
    /// <summary>
    /// The window in bytes. The next message may be sent while fewer bytes are in flight, so a message larger than the window is sent
    /// alone.
    /// </summary>
    long WindowBytes { get; }

    /// <summary>Reports that a message is being sent.</summary>
    /// <param name="bytes">Its size; at least 1.</param>
    /// <param name="now">The current time in nanoseconds, which never decreases.</param>
    /// <param name="limitedByWindow">Whether the sender had waited for the window. If not, the application is the bottleneck.</param>
    /// <returns>The stamp to pass to <see cref="Returned"/>.</returns>
    FlowStamp Sent(long bytes, long now, bool limitedByWindow);

    /// <summary>Reports that a message was answered, with a result or an error.</summary>
    /// <param name="stamp">The stamp from <see cref="Sent"/>. Each must be returned exactly once, in any order.</param>
    /// <param name="now">Nanoseconds on the same clock.</param>
    void Returned(in FlowStamp stamp, long now);
}
