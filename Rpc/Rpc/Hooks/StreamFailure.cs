namespace Wetware.Rpc.Hooks;

/// <summary>
/// The failure of one caller's stream to one object. It fails the calls that the caller has made from the failed call on, except through
/// a reference that was made after the caller has seen it. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Calls are numbered in the order in which their caller made them. Suppose call 1 is a long <c>watch</c>, 2 to 4 are chunks, 5 is
/// <c>finish</c>, and 3 fails. Call 1 goes on, and 4 and 5 fail without being started. The caller catches the error of 5, and repeats
/// <c>finish</c> as 6, which fails too. It then makes a new reference, and calls <c>abort</c> through it as 7, which runs.
/// </remarks>
/// <param name="error">The error of the failed call.</param>
/// <param name="number">The number of the failed call.</param>
internal sealed class StreamFailure(RpcException error, long number)
{
    private readonly Lock _gate = new();
    private long _first = number;
    private long _seenFrom = long.MaxValue;
    private bool _isResumed;

    /// <summary>The error. Fail a call with a copy of it.</summary>
    public RpcException Error => error;

    /// <summary>The number of the first call that has failed.</summary>
    public long First => Volatile.Read(ref _first);

    /// <summary>Whether the caller has seen the failure.</summary>
    public bool IsSeen => Volatile.Read(ref _seenFrom) != long.MaxValue;

    /// <summary>Whether the call with this number must fail, given the number at which its reference was made.</summary>
    public bool Stops(long call, long madeAt) => call >= First && madeAt < Volatile.Read(ref _seenFrom);

    /// <summary>Records that the caller knew of the failure when it made the call with this number.</summary>
    public void See(long call)
    {
        lock (_gate)
        {
            if (Stops(call, call))
            {
                Volatile.Write(ref _seenFrom, call);
            }
        }
    }

    /// <summary>Counts another failed streaming call as part of this failure.</summary>
    /// <returns>False if the caller made it after it had seen this failure. Then it belongs to a new stream.</returns>
    public bool TryInclude(long call)
    {
        lock (_gate)
        {
            if (call >= _seenFrom)
            {
                return false;
            }

            Volatile.Write(ref _first, Math.Min(_first, call));
            return true;
        }
    }

    /// <summary>
    /// Whether a call must tell the next peer on its route that the caller has seen the failure. The first call of a new stream is the last
    /// that says so, or else that peer would take a failure of the new stream as seen too.
    /// </summary>
    public bool IsToldBy(long call, bool isStreaming)
    {
        lock (_gate)
        {
            if (call < _seenFrom || _isResumed)
            {
                return false;
            }

            _isResumed = isStreaming;
            return true;
        }
    }
}
