using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>How a lock is acquired.</summary>
public sealed record LockOptions
{
    /// <summary>The defaults.</summary>
    public static LockOptions Default { get; } = new();

    /// <summary>
    /// How long the lock outlives its last renewal: from 1 second to 1 day, by default 15 seconds. A handle renews it after a third of this
    /// time, and counts it as lost after four fifths.
    /// </summary>
    public TimeSpan TimeToLive { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How many can hold the lock at a time. With more than 1, it is a counting semaphore. If callers pass different numbers, each caller
    /// is limited by the smallest among its own and those of the holders and waiters ahead of it.
    /// </summary>
    public int Permits { get; init; } = 1;

    /// <summary>
    /// What others see of the holder, such as its address: at most 1,024 bytes of UTF-8. By default, "host name:process id", or "rom"
    /// in a WebAssembly program, which has neither.
    /// </summary>
    public string Owner { get; init; } =
        OperatingSystem.IsBrowser()
            ? "rom"
            : string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}:{Environment.ProcessId}");

    /// <summary>
    /// The extra time that an attempt with a finite wait allows for the cluster to answer, on top of that wait. At most an hour, by default
    /// 5 seconds.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Checks the options.</summary>
    /// <exception cref="WetwareException">An option is invalid.</exception>
    [SuppressMessage("Usage", "MA0015", Justification = "The exception names the option.")]
    public void Validate()
    {
        ArgumentNullException.ThrowIfNull(Owner);
        PeerText.Require("the owner of a lock", Encoding.UTF8.GetByteCount(Owner), ExceededLimit.Of(LockLimits.OwnerBytesMax));
        if (TimeToLive < LockLimits.TimeToLiveMin || TimeToLive > LockLimits.TimeToLiveMax)
        {
            throw new WetwareException(FailureReason.Invalid, "the time to live of a lock must be from 1 second to 1 day");
        }

        if (Timeout <= TimeSpan.Zero || Timeout > LockLimits.TimeoutMax)
        {
            throw new WetwareException(FailureReason.Invalid, "the timeout of a lock must be positive, and at most 1 hour");
        }

        if (Permits < 1)
        {
            throw new WetwareException(FailureReason.Invalid, "a lock needs at least 1 permit");
        }
    }
}
