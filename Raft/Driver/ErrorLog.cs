using Wetware.Core.Threading;

namespace Wetware.Raft.Driver;

/// <summary>
/// Passes a member's trouble on to its user. A peer with a wrong setting repeats its mistake several times a second, so the same message
/// is passed on once in a period. Safe for concurrent use.
/// </summary>
internal sealed class ErrorLog(string address, Action<Exception>? onError)
{
    /// <summary>The different messages in one period. Further ones are dropped.</summary>
    private const int MessagesMax = 64;

    private const int PeriodMilliseconds = 60_000;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _reported = [with(StringComparer.Ordinal)];
    private long _periodEnd;

    public void Warn(Exception trouble)
    {
        lock (_gate)
        {
            if (Environment.TickCount64 >= _periodEnd)
            {
                _periodEnd = Environment.TickCount64 + PeriodMilliseconds;
                _reported.Clear();
            }

            if (_reported.Count == MessagesMax || !_reported.Add(trouble.Message))
            {
                return;
            }
        }

        Report(trouble);
    }

    public void Report(Exception failure) => Guard.Unowned.Run(onError ?? Print, failure);

    private void Print(Exception failure) => Console.Error.WriteLine($"Raft member {address}: {failure.Message}");
}
