using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Linearizability;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Testing.Simulations;

namespace Wetware.Testing.Machines;

/// <summary>
/// The clients of a scenario. Each opens a command session, by which retries are deduplicated, and repeats a command until it has a reply,
/// like a real client. One extra client makes no calls: it starts the state machine, and proposes the maintenance: timer ticks, relays of
/// messages and switches of the version.
/// </summary>
internal sealed class MachineWorkload<TInput, TOutput> : IWorkload, INarrator
{
    private readonly Scenario<TInput> _scenario;
    private readonly SimulatedMachine<TInput, TOutput> _machine;
    private readonly Func<TInput, bool> _isQuery;
    private readonly Client[] _clients;
    private readonly Recorder<TInput, TOutput> _recorder = new();
    private readonly List<Request> _requests = [];
    private readonly Queue<Maintenance> _maintenance = [];
    private int _begun;
    private int _ended;
    private bool _isStarted;

    public MachineWorkload(Scenario<TInput> scenario, SimulatedMachine<TInput, TOutput> machine, Func<TInput, bool>? isQuery)
    {
        (_scenario, _machine, _isQuery) = (scenario, machine, isQuery ?? (static _ => false));
        var (before, clients, after) = scenario.Program;
        _clients =
        [
            new([.. before, .. clients.FirstOrDefault([]), .. after]),
            .. clients.Skip(1).Select(static calls => new Client(calls)),
        ];
        Queries = [.. _clients.SelectMany(static client => client.Calls).Where(_isQuery).Distinct()];
        Journal = new(machine.Registration, Array.ConvertAll(Queries, query => machine.Encode(query)), machine.Invariant);
    }

    public TInput[] Queries { get; }

    public Journal Journal { get; }

    /// <summary>The simulated cluster into which the workload injects its planned faults.</summary>
    public Simulation? World { get; set; }

    public required Acceptance Acceptance { get; init; }

    public bool HasSessions => true;

    public long Answered { get; private set; }

    public bool IsDone => _ended == _scenario.Program.Count && _maintenance.Count == 0;

    /// <remarks>It is copied to leave out the real times, which mean nothing in a simulation.</remarks>
    public IReadOnlyList<Operation<TInput, TOutput>> History => [.. _recorder.ToHistory()];

    private bool IsUpgraded => HasObjects || _begun >= _scenario.CallsBeforeUpgrade;

    /// <summary>A JSON machine runs as in a new cluster from the start, because lower levels do not keep its values whole.</summary>
    private bool HasObjects => Journal.Reference.Machine is IObjectMachine { Codec: not null };

    private int Level => HasObjects ? FeatureLevel.ClosedTypes : FeatureLevel.MachineChecksums;

    public IReplicatedState NewMachine() => new MachineReplica(Journal);

    public bool TryBegin(int client, out ClientRequest request)
    {
        var next = client == _clients.Length ? Maintain() : Call(client);
        request = next is null ? default : new((ulong)_requests.Count + 1, next.Payload, next.IsQuery);
        _requests.AddRange(next is null ? [] : [next]);
        return next is not null;
    }

    public void Applied(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        // Nothing to record: the journal already has every entry.
    }

    public void Answer(ulong number, LogIndex index, ReadOnlySpan<byte> reply)
    {
        var request = _requests[(int)number - 1];
        _isStarted = true;
        if (request.Call is null)
        {
            request.Client?.Session = BinaryPrimitives.ReadUInt64LittleEndian(reply[1..]);
            return;
        }

        _ended++;
        var (status, bytes) = (Replies.StatusOf(reply, request.IsQuery, out _), reply.ToArray());
        Acceptance.Add(request.IsQuery, status, () => $"'{ValueText.Of(request.Input)}' got {Describe(request.Input!, bytes)}");
        if (TryDecode(request.Input!, bytes, out var output))
        {
            Answered++;
            request.Call.Complete(output);
        }
        else if (status == MachineStatus.SessionUnknown)
        {
            // The session has expired. Leave the outcome unknown, because an earlier attempt may have taken effect.
            request.Client!.Session = 0;
        }
        else if (status != MachineStatus.TooLarge)
        {
            request.Call.Fail();
        }
    }

    public void Abandon(ulong number) => throw new InvalidOperationException("a request with a session is never abandoned");

    public void End()
    {
        // Nothing to stop: a program has a fixed number of calls.
    }

    /// <summary>Checks nothing: the caller checks the history, after it has checked the machine itself.</summary>
    public string? Check() => null;

    /// <summary>Describes a log entry for a failure report.</summary>
    public string Describe(LogEntry entry) =>
        RequestOf(entry) is { Call: not null } request ? $"'{ValueText.Of(request.Input)}'"
        : MachineRequest.Read(entry.Request) is { Kind: MachineRequestKind.Switch } start ? $"the switch to version {start.Number}"
        : "an entry that only fires timers";

    /// <summary>The reply to an entry, for a report.</summary>
    public string Describe(LogEntry entry, byte[] reply) =>
        RequestOf(entry) is { Call: not null } request ? Describe(request.Input!, reply) : Convert.ToHexString(reply);

    /// <summary>The reply to a call, for a report.</summary>
    public string Describe(TInput input, byte[] reply) =>
        Replies.Show(reply, _isQuery(input), body => ValueText.Of(_machine.Decode(input, body)));

    public string DescribeQuery(int query) => $"'{ValueText.Of(Queries[query])}'";

    public string DescribeAnswer(int query, byte[] answer) => Describe(Queries[query], answer);

    public TInput? InputOf(LogEntry entry) => RequestOf(entry) is { } request ? request.Input : default;

    /// <summary>
    /// Decodes the reply to a call. Returns false if the reply has no output: it is an error, or a rejection for which the test defines no
    /// output.
    /// </summary>
    public bool TryDecode(TInput input, byte[] reply, out TOutput output)
    {
        var status = Replies.StatusOf(reply, _isQuery(input), out var body);
        var hasOutput = status == MachineStatus.Ok || (status == MachineStatus.Rejected && _machine.Rejected is not null);
        output = hasOutput ? Output(input, status, body) : default!;
        return hasOutput;
    }

    private Request? RequestOf(LogEntry entry) => _requests.Find(request => request.Payload.AsSpan().SequenceEqual(entry.Request));

    private TOutput Output(TInput input, MachineStatus status, byte[] body) =>
        status == MachineStatus.Ok ? _machine.Decode(input, body) : _machine.Rejected!(input, Encoding.UTF8.GetString(body));

    private Request? Maintain()
    {
        var (core, registration) = (Journal.Reference, _machine.Registration);
        var name = Encoding.UTF8.GetBytes(registration.Name);
        var payload =
            !_isStarted ? Switch(_machine.FirstVersion ?? registration.Version)
            : !_maintenance.TryDequeue(out var next) ? null
            : next == Maintenance.FireTimer ? new MachineRequest(MachineRequestKind.Tick, Number: core.NextDue).Encode()
            : next == Maintenance.SwitchVersion ? Switch(Math.Min(core.Version + 1, registration.Version))
            : new MachineRequest(MachineRequestKind.Published, Number: core.Unpublished.LastOrDefault().Number + 1).Encode();
        return payload is null ? null : new(payload);

        byte[] Switch(int version) => MachineRequests.Switch(version, IsUpgraded ? Level : 0).Encode(name);
    }

    private Request? Call(int number)
    {
        var (client, program) = (_clients[number], _scenario.Program);
        var mustWait =
            number > 0
                ? _ended < program.Before.Length
                : client.Next == client.Calls.Length - program.After.Length && _ended < program.Count - program.After.Length;
        if (!_isStarted || mustWait || client.Next == client.Calls.Length)
        {
            return null;
        }

        var input = client.Calls[client.Next];
        var isQuery = _isQuery(input);
        if (client.Session == 0 && !isQuery)
        {
            return new(new MachineRequest(MachineRequestKind.OpenSession, Number: (ulong)_requests.Count + 1).Encode(), client);
        }

        var payload = _machine.Encode(input);
        client.Next++;
        if (!isQuery)
        {
            var body = new ArrayBufferWriter<byte>();
            MachineRequest.WriteItem(body, payload);
            payload = new MachineRequest(MachineRequestKind.Execute, client.Session, (ulong)client.Next).Encode(body.WrittenSpan);
            if (IsUpgraded)
            {
                body.ResetWrittenCount();
                CommandValidation.WriteEntry(
                    Journal.Reference.Machine as ICommandValidator,
                    _machine.Registration,
                    payload,
                    body,
                    level: Level,
                    room: Journal.Reference.CommandRoom
                );
                payload = body.WrittenSpan.ToArray();
            }
        }

        _begun++;
        Array.ForEach(Array.FindAll(_scenario.Faults, fault => fault.AfterCalls == _begun), Plan);
        return new(payload, client, isQuery, input, _recorder.Begin(number, input));
    }

    private void Plan(PlannedFault fault)
    {
        var world = World!;
        if (fault.Kind is not { } kind)
        {
            _maintenance.Enqueue(fault.Maintenance);
            return;
        }

        // Inject the fault while the call is in progress, or a little later.
        world.Agenda.After(world.Options.DelayMicrosMax + world.Options.SyncMicrosMax, () =>
        {
            if (!world.IsHealing)
            {
                world.Faults.Strike(kind, world.Nodes[fault.Node % world.Options.Nodes]);
                if (kind == FaultKind.Split)
                {
                    world.Agenda.After(3 * SimulationOptions.ElectionTicks * SimulationOptions.TickMicros, world.Network.Heal);
                }
            }
        });
    }

    private sealed class Client(TInput[] calls)
    {
        public TInput[] Calls => calls;

        public int Next { get; set; }

        public ulong Session { get; set; }
    }

    private sealed record Request(
        byte[] Payload,
        Client? Client = null,
        bool IsQuery = false,
        TInput? Input = default,
        PendingCall<TInput, TOutput>? Call = null
    );
}
