using System.Buffers;
using Wetware.Linearizability;
using Wetware.Linearizability.Values;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Testing.Machines;

/// <summary>Runs a <see cref="MachineModel{TState, TInput, TOutput}"/> as a replica, and compares replies, answers and messages after each entry.</summary>
internal sealed class LogSpecification<TState, TInput, TOutput>(MachineModel<TState, TInput, TOutput> model)
    : ISpecification<TInput, TOutput>
{
    private readonly ValueComparer<TOutput> _outputs = new();
    private readonly Fingerprints _prints = new();

    public Func<TInput, bool>? IsQuery => model.IsReadOnly;

    public Defect? FindDefect(MachineWorkload<TInput, TOutput> workload)
    {
        var (journal, replica, initial) = (workload.Journal, new Replica(model), _prints.Of(model.Initial));
        var core = new MachineCore(journal.Registration with { Create = () => replica });
        for (var at = 0; at < journal.Steps.Count || journal.TryTick(core.NextDue); at++)
        {
            var (entry, seen) = journal.Steps[at];
            var commands = core.Commands;
            replica.Input = workload.InputOf(entry);
            var reply = Apply(entry, core);
            if (_prints.Of(model.Initial) != initial)
            {
                throw Fingerprints.ChangedBy(replica.Input);
            }

            var difference = (core.Commands > commands ? CompareReply(workload, replica, reply, seen.Reply) : null)
                ?? CompareAnswers(workload, replica, seen)
                ?? Observation.CompareMessages(seen.Messages, [.. core.Unpublished]);
            if (difference is not null)
            {
                var time = TimeSpan.FromMilliseconds(core.Clock - journal.Steps[0].Entry.Time);
                return Defect.Of(
                    SimulationProblem.NotLinearizable,
                    $"the machine differs from its model: at {workload.Describe(entry)}, {time:c} after its start, it {difference}\nthe model's state: {ValueText.Of(replica.State)}"
                );
            }
        }

        // Fire the model's remaining timers: the real machine's timers may have used up the limited number of clock ticks that are added
        // after a run.
        for (var left = core.TimerCount; left > 0 && journal.IsNear(core.NextDue); left--)
        {
            _ = Apply(LogEntry.Tick(core, core.NextDue), core);
        }

        journal.HasModelEnded = model.OnTimer is not null && core.TimerCount == 0;
        return null;
    }

    private static byte[] Apply(LogEntry entry, MachineCore core)
    {
        try
        {
            return [.. entry.ApplyTo(core)];
        }
        catch (MachineStoppedException failure) when (failure.InnerException is { } cause)
        {
            throw new InvalidOperationException($"the model threw {cause.GetType().Name}: {cause.Message}", cause);
        }
    }

    private string? CompareReply(MachineWorkload<TInput, TOutput> workload, Replica replica, byte[] own, byte[] reply)
    {
        var rejects = Replies.StatusOf(own, isQuery: false, out _) == MachineStatus.Rejected;
        var fits = rejects
            ? Replies.StatusOf(reply, isQuery: false, out _) == MachineStatus.Rejected
            : Fits(workload, replica.Input!, replica.Output!, reply);
        return fits
            ? null
            : $"replied with {workload.Describe(replica.Input!, reply)} instead of {(rejects ? "a rejection" : ValueText.Of(replica.Output))}";
    }

    private string? CompareAnswers(MachineWorkload<TInput, TOutput> workload, Replica replica, Observation seen) =>
        (
            from pair in workload.Queries.Zip(seen.Answers)
            where replica.Context is not null
            let expected = model.Step(replica.State, pair.First, replica.Context!).Output
            where !Fits(workload, pair.First, expected, pair.Second)
            select $"answered '{ValueText.Of(pair.First)}' with {workload.Describe(pair.First, pair.Second)} instead of {ValueText.Of(expected)}"
        ).FirstOrDefault();

    private bool Fits(MachineWorkload<TInput, TOutput> workload, TInput input, TOutput expected, byte[] reply) =>
        workload.TryDecode(input, reply, out var output)
        && (model.OutputMatches?.Invoke(input, expected, output) ?? _outputs.Equals(expected, output));

    /// <summary>
    /// Runs the model as a state machine. Each call arrives through <c>Input</c>, not the command's bytes. It supports no queries
    /// and no snapshots.
    /// </summary>
    private sealed class Replica(MachineModel<TState, TInput, TOutput> model) : IReplicatedMachine
    {
        public TState State { get; private set; } = model.Initial;

        public TInput? Input { get; set; }

        public TOutput? Output { get; private set; }

        public MachineContext? Context { get; private set; }

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
            (State, Output) = model.Step(State, Input!, context);

        public void OnTimer(MachineContext context, string timer) =>
            State = model.OnTimer is { } step
                ? step(State, timer, context)
                : throw new InvalidOperationException("the model sets a timer, but has no OnTimer");

        public void OnVersion(MachineContext context, int former)
        {
            Context = context;
            State = model.OnVersion is { } step ? step(State, former, context) : State;
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) => throw new NotSupportedException();

        public void Load(Stream input, int version) => throw new NotSupportedException();
    }
}
