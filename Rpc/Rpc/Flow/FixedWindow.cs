using Wetware.Core;

namespace Wetware.Rpc.Flow;

/// <summary>A constant window, for links with a known product of rate and delay.</summary>
/// <param name="windowBytes">The bytes that may be in flight. At least 1.</param>
internal sealed class FixedWindow(long windowBytes) : IFlowController
{
    /// <inheritdoc/>
    public long WindowBytes { get; } = windowBytes > 0 ? windowBytes : throw new ArgumentOutOfRangeException(nameof(windowBytes));

    /// <inheritdoc/>
    public FlowStamp Sent(long bytes, long now, bool limitedByWindow)
    {
        Invariant.Check(bytes > 0);
        return new FlowStamp(bytes, now, 0, 0, true);
    }

    /// <inheritdoc/>
    public void Returned(in FlowStamp stamp, long now) { }
}
