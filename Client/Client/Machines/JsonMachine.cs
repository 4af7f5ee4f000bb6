using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Wetware.Client.Serialization;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// The base class of a state machine whose state is one object. That object, the commands, the queries and the replies are JSON, so the
/// machine has no code for snapshots. See <see cref="IReplicatedMachine"/> for the rules.
/// </summary>
[SuppressMessage("Design", "CA1033", Justification = "The node calls these. A derived class has the typed methods.")]
public abstract class JsonMachine<TState, TCommand, TQuery, TReply>
    : IReplicatedMachine,
        ICommandValidator,
        IJsonMachine,
        ITypedMachine<RemoteMachine<TCommand, TQuery, TReply>, IRemoteMachine<TCommand, TQuery, TReply>>
    where TState : new()
{
    private JsonMachineCodec<TState, TCommand, TQuery, TReply>? _codec;
    private MachineContext? _context;

    /// <summary>
    /// All of the machine's state. The machine fails to start if its class has a mutable field outside this property.
    /// </summary>
    public TState State { get; protected set; } = new();

    /// <summary>The time, the timers and the version for the log entry that is being applied.</summary>
    /// <exception cref="InvalidOperationException">No entry is being applied, as in a query.</exception>
    protected MachineContext Context => _context ?? throw new InvalidOperationException("only Apply, OnTimer and OnVersion have a context");

    string? ITypedMachine<RemoteMachine<TCommand, TQuery, TReply>, IRemoteMachine<TCommand, TQuery, TReply>>.ContractName => null;

    IObjectCodec? IObjectMachine.Codec => Json;

    /// <summary>Whether a derived class overrides <see cref="Digest"/>.</summary>
    internal bool HasOwnDigest => new Func<ulong?>(Digest).Method.DeclaringType != typeof(JsonMachine<TState, TCommand, TQuery, TReply>);

    private JsonMachineCodec<TState, TCommand, TQuery, TReply> Json => _codec ??= new(this, PayloadJson.Default);

    /// <summary>Applies a command in a context, such as that of a test.</summary>
    public TReply Apply(MachineContext context, TCommand command)
    {
        using var entry = new Entry(this, context);
        return Apply(command);
    }

    /// <summary>Answers a query without changing the state. An exception fails only the query.</summary>
    public abstract TReply Query(TQuery query);

    /// <summary>
    /// Hashes the members of the state, regardless of the order of items. Commands wait meanwhile, so a large state is compared
    /// less often. To avoid both, keep a hash of your own.
    /// </summary>
    public virtual ulong? Digest() => Json.Digest();

    void IReplicatedMachine.Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        Json.Apply(context, command, reply);

    void IReplicatedMachine.Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => Json.Query(query, answer);

    void IReplicatedMachine.Save(Stream output, int version) => Json.Save(output);

    void IReplicatedMachine.Load(Stream input, int version) => Json.Load(input, digest: null);

    void IReplicatedMachine.OnTimer(MachineContext context, string timer)
    {
        using var entry = new Entry(this, context);
        OnTimer(timer);
    }

    void IReplicatedMachine.OnVersion(MachineContext context, int former)
    {
        using var entry = new Entry(this, context);
        OnVersion(former);
    }

    int ICommandValidator.Validate(ReadOnlySpan<byte> command, int version) => Json.EarlierValidator.Validate(command, version);

    void IJsonMachine.Use(PayloadJson json, LossLog? log) => _codec = new(this, json, log);

    string[] IJsonMachine.Review() => Json.Types.Review([typeof(TCommand), typeof(TQuery), typeof(TReply)], typeof(TState));

    RemoteMachine<TCommand, TQuery, TReply> ITypedMachine<
        RemoteMachine<TCommand, TQuery, TReply>,
        IRemoteMachine<TCommand, TQuery, TReply>
    >.ClientOf(RemoteMachine machine) => new(machine, Json.Contract);

    internal void Restore(TState state) => State = state;

    /// <summary>Returns false unless a derived class overrides <see cref="CopyState"/>.</summary>
    internal bool TryCopyState(out TState copy)
    {
        var isOverridden = new Func<TState>(CopyState).Method.DeclaringType != typeof(JsonMachine<TState, TCommand, TQuery, TReply>);
        copy = CopyState();
        return isOverridden;
    }

    internal int VersionNeededBy(TCommand command) => VersionOf(command);

    /// <summary>Applies a committed command, and returns its reply. It must be deterministic.</summary>
    protected abstract TReply Apply(TCommand command);

    /// <summary>
    /// Override it to return a copy of <see cref="State"/>, which is then saved on another thread while the machine applies commands.
    /// </summary>
    /// <remarks>
    /// The copy must have the same values, and may share only objects that cannot change, such as strings and immutable records. Each copy
    /// is checked. If it is wrong, the node logs a warning, and saves the state itself while commands wait.
    /// </remarks>
    protected virtual TState CopyState() => State;

    /// <summary>Called when a timer is due. The firing is a log entry, so all replicas run it at the same point.</summary>
    protected virtual void OnTimer(string timer) { }

    /// <summary>
    /// Called for the log entry at which the replicas switch from version <paramref name="former"/> to the version in the context. For a
    /// new machine, the former version is 0.
    /// </summary>
    protected virtual void OnVersion(int former) { }

    /// <summary>
    /// The first version of the machine that understands a command. The command is refused until the replicas have switched to that
    /// version. Must not use the state.
    /// </summary>
    protected virtual int VersionOf(TCommand command) => 1;

    /// <summary>Publishes a value as JSON, exactly once.</summary>
    /// <inheritdoc cref="MachinePublishing.Publish{T}" path="/exception"/>
    protected void Publish<T>(string queue, T value, PublishOptions options = default) => Json.Publish(Context, queue, value, options);

    /// <summary>A scope that sets the machine's context while one log entry is applied, and clears it on disposal.</summary>
    private readonly ref struct Entry
    {
        private readonly JsonMachine<TState, TCommand, TQuery, TReply> _machine;

        public Entry(JsonMachine<TState, TCommand, TQuery, TReply> machine, MachineContext context)
        {
            _machine = machine;
            machine._context = context;
        }

        public void Dispose() => _machine._context = null;
    }
}
