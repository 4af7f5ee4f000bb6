namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>
/// Searches for an order of the real operations that gives one transcript. A real thread can be preempted just before a call that will
/// block, and then looks as if it waited. So a call may be made at any time from its step to the step at which it ends. For example, a real
/// mutex serves the first of two waiters, but the second gets it if the first has not arrived yet. A call that returns a task has
/// visibly been made, so it keeps its place.
/// </summary>
internal sealed class Witness(string primitive, Step[] program, string[] transcript)
{
    /// <summary>The maximum number of orders that one search tries.</summary>
    private const int OrdersMax = 2_000;

    /// <summary>How long the first search waits for a step. Most wrong orders show a wrong result at once, but some only block.</summary>
    private static readonly TimeSpan s_glance = TimeSpan.FromMilliseconds(100);

    /// <summary>The tries of the current search that have waited in vain.</summary>
    private int _timeouts;

    /// <summary>Searches with ever longer waits for a step, because a busy computer makes the right order look as if it blocked.</summary>
    /// <param name="patience">The most time that one search waits in vain.</param>
    public bool Exists(TimeSpan patience)
    {
        for (var wait = s_glance; wait <= patience; wait *= 4)
        {
            if (Search(wait, timeoutsMax: patience / wait))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Tries first the orders that differ least from making each call on time, or each as late as possible.</summary>
    private bool Search(TimeSpan patience, double timeoutsMax)
    {
        _timeouts = 0;
        var orders = new Queue<Order>([new(isLate: false, []), new(isLate: true, [])]);
        for (var tried = 0; tried < OrdersMax && _timeouts < timeoutsMax && orders.TryDequeue(out var order); tried++)
        {
            var crew = new Crew(primitive, program.Length, isReal: true);
            try
            {
                if (Enumerable.Range(0, program.Length).All(step => Follows(crew, step, order, patience)))
                {
                    return true;
                }
            }
            finally
            {
                crew.Dismiss();
            }

            order.Variants().ToList().ForEach(orders.Enqueue);
        }

        return false;
    }

    private bool Follows(Crew crew, int step, Order order, TimeSpan patience)
    {
        var wanted = transcript[step].Split(' ');
        var isHeld = wanted[step] == Crew.Open && order.Choose(2) == (order.IsLate ? 0 : 1);
        var stalls = program[step].Operation.Contains('+', StringComparison.Ordinal) && order.Choose(2) == 1;
        crew.Begin(program[step], isHeld, lateness: stalls ? (int)patience.TotalMilliseconds / 2 : 0);
        while (crew.Held is { Length: > 0 } held)
        {
            // The calls that end in this step must be made now. At the last step all must, to show that the others block.
            var due = Array.FindAll(held, one => wanted[one] != Crew.Open || step == program.Length - 1);
            int?[] choices = [.. due.Length == 0 ? [null] : Array.Empty<int?>(), .. due.Union(held)];
            if (choices[order.Choose(choices.Length)] is not { } next)
            {
                break;
            }

            SpinWait.SpinUntil(() => crew.IsAtRest, patience);
            crew.Release(next);
        }

        var isWrong = false;
        var hasEnded = SpinWait.SpinUntil(
            () =>
            {
                isWrong = crew.State.Split(' ').Zip(wanted, Contradicts).Contains(true);
                return isWrong || (crew.State == transcript[step] && crew.IsAtRest && crew.State == transcript[step]);
            },
            patience
        );
        _timeouts += hasEnded ? 0 : 1;
        return hasEnded && !isWrong;
    }

    private static bool Contradicts(string real, string wanted) =>
        real != wanted && real != Crew.Open && (real != Crew.Pending || wanted == Crew.Open);

    /// <summary>The choices of one try. After the given ones, it always takes the first alternative.</summary>
    private sealed class Order(bool isLate, int[] given)
    {
        private readonly List<int> _alternatives = [];

        public bool IsLate => isLate;

        public int Choose(int alternatives)
        {
            _alternatives.Add(alternatives);
            return given.ElementAtOrDefault(_alternatives.Count - 1) % alternatives;
        }

        /// <summary>The orders that differ in one more of the choices that this try has reached.</summary>
        public IEnumerable<Order> Variants() =>
            from at in Enumerable.Range(0, _alternatives.Count).Skip(given.Length)
            from choice in Enumerable.Range(1, _alternatives[at] - 1)
            select new Order(isLate, [.. given, .. new int[at - given.Length], choice]);
    }
}
