using System.Collections.Concurrent;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Tests.Subjects;

/// <summary>
/// The oracle of a generated subject. It gets the plain number behind each result, and judges it by arithmetic of its own. It shares no
/// code with the checker, and does not run the class.
/// </summary>
internal sealed class Witness(Subject subject)
{
    public const string BeginKey = "Witness.Begin";
    public const string NoteKey = "Witness.Note";

    /// <summary>The most concurrent calls of a program. Any order within so many is allowed, so a run that this refutes is certainly wrong.</summary>
    private const int Window = 12;

    private readonly ConcurrentQueue<ConcurrentQueue<Call>> _instances = [];

    static Witness()
    {
        AppContext.SetData(BeginKey, new Func<object, object>(Begin));
        AppContext.SetData(NoteKey, new Action<object, bool, int, int, int>(Note));
    }

    /// <summary>The number of instances whose results no order of their calls gives. It counts up to two.</summary>
    public int CountWrongRuns() =>
        _instances.Where(calls => calls.GroupBy(static call => call.Key).Any(cell => !HasOrder([.. cell]))).Take(2).Count();

    private static ConcurrentQueue<Call> Begin(object witness)
    {
        var calls = new ConcurrentQueue<Call>();

        // A replay with a stale read is meant to go wrong. The tests of planted races accept that finding, and search on.
        if (ControlledThread.Current?.Scheduler.Memory is not BarrierDetector { IsStaleReplay: true })
        {
            ((Witness)witness)._instances.Enqueue(calls);
        }

        return calls;
    }

    private static void Note(object log, bool isUpdate, int key, int step, int value) =>
        ((ConcurrentQueue<Call>)log).Enqueue(new(isUpdate, key, step, value));

    private bool HasOrder(Call[] calls)
    {
        var seen = new HashSet<(int First, int Done, int Value)>();
        var open = new Stack<(int First, int Done, int Value)>([(0, 0, 0)]);
        while (open.TryPop(out var state))
        {
            // Bit n of Done says that the call at First + n is in the order.
            var (first, done, value) = state;
            for (; (done & 1) == 1; done >>= 1)
            {
                first++;
            }

            if (first == calls.Length)
            {
                return true;
            }

            for (var at = Math.Min(Window, calls.Length - first) - 1; at >= 0; at--)
            {
                if ((done & (1 << at)) == 0 && Apply(calls[first + at], value) is { } next && seen.Add((first, done | (1 << at), next)))
                {
                    open.Push((first, done | (1 << at), next));
                }
            }
        }

        return false;
    }

    /// <summary>The cell's value after a call; null if the call has shown another value than this one gives.</summary>
    private int? Apply(Call call, int value)
    {
        var next = subject.Update switch
        {
            _ when !call.IsUpdate => value,
            Update.Increment => value + 1,
            Update.Add => value + call.Step,
            Update.Bounded => value < subject.Limit ? value + 1 : value,
            Update.Wrap => value == 4 ? 0 : value + 1,
            _ => ((7 * value) + call.Step) % 100,
        };
        var isHidden = call.IsUpdate && (subject.Answer == Answer.None || subject.IsLive);
        var difference = call.Value - (subject.Answer == Answer.Old ? value : next);
        return isHidden || (subject.Show == Show.Exception ? difference % 3 : difference) == 0 ? next : null;
    }

    private readonly record struct Call(bool IsUpdate, int Key, int Step, int Value);
}
