using System.Buffers;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Client.Serialization.Rule;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Converts between the bytes of the node and the values of a <see cref="JsonMachine{TState, TCommand, TQuery, TReply}"/>.
/// </summary>
/// <remarks>
/// Each command is read in the way in which it was validated. Say a command from before the upgrade has an amount with a private setter,
/// which was read as 0. A replay must read 0 again, or the replica would differ from those that have a snapshot.
/// </remarks>
internal sealed class JsonMachineCodec<TState, TCommand, TQuery, TReply> : IObjectCodec
    where TState : new()
{
    private readonly JsonMachine<TState, TCommand, TQuery, TReply> _machine;
    private readonly JsonMachineState<TState> _state;
    private readonly MemberHasher _results = new(isResult: true);
    private readonly LossLog _log;

    // False after a load: other replicas have also hashed the results between the last checkpoint and the snapshot.
    private bool _hasAllResults = true;
    private string? _copyFault;

    /// <exception cref="InvalidOperationException">A type has no metadata, or its values would not arrive whole.</exception>
    public JsonMachineCodec(JsonMachine<TState, TCommand, TQuery, TReply> machine, PayloadJson types, LossLog? host = null)
    {
        _machine = machine;
        _log = new(problem => (Warn ?? (host is null ? null : host.Warn))?.Invoke(problem));
        Types = types;
        TypeRule.Require([.. types.CheckCalls<TCommand, TQuery, TReply>(), .. types.Check(typeof(TState), isState: true)]);
        Contract = types.ContractOf<TCommand, TQuery, TReply>(name: "", _log);
        TypeReview.RefuseOutsideState(machine.GetType(), typeof(TState));
        _state = new(types, _log);
    }

    public Action<string>? Warn { get; set; }

    public Action<string>? WarnOfCopy { get; set; }

    public bool CanHashFields => _state.CanHashFields;

    public PayloadJson Types { get; }

    public MachineContract<TCommand, TQuery, TReply> Contract { get; }

    public bool IsWhole
    {
        get => _state.IsWhole;
        set => _state.IsWhole = value;
    }

    public bool JudgesFields
    {
        get => _state.JudgesFields;
        set => _state.JudgesFields = value;
    }

    public bool HasClosedTypes
    {
        get => _state.HasClosedTypes;
        set => _state.HasClosedTypes = value;
    }

    public bool HasOwnDigest => _machine.HasOwnDigest;

    public ICommandValidator EarlierValidator => Earlier;

    public bool HasOwnOptions => Types.Whole is null;

    private Calls Earlier =>
        field ??= new(
            this,
            Contract with
            {
                Commands = new JsonPayloadSerializer<TCommand>(Types.TypeOf<TCommand>()),
                Replies = new JsonPayloadSerializer<TReply>(Types.TypeOf<TReply>()),
            }
        );

    private Calls Level9 =>
        field ??= new(
            this,
            Contract with
            {
                Commands = new Level9Serializer<TCommand>(Types.Lossless, isCall: true),
                Replies = HasOwnOptions ? Contract.Replies : new Level9Serializer<TReply>(Types, isCall: true),
            }
        );

    private Calls Level10 =>
        field ??= new(
            this,
            Contract with
            {
                Commands = Level10Commands,
                Replies = HasOwnOptions ? Contract.Replies : new Level10Serializer<TReply>(Types, JsonUse.Reply, _log),
            }
        );

    private Calls Current => field ??= new(this, Contract with { Commands = Commands });

    private Calls Level10Queries =>
        field ??= new(
            this,
            Contract with
            {
                Queries = new Level10Serializer<TQuery>(Types, JsonUse.Request, _log, isQuery: true),
                Replies = new Level10Serializer<TReply>(Types, JsonUse.Reply, _log, isQuery: true),
            }
        );

    private JsonPayloadSerializer<TCommand> Commands => field ??= Types.Lossless.SerializerOf<TCommand>(JsonUse.Request, _log);

    private Level10Serializer<TCommand> Level10Commands => field ??= new(Types.Lossless, JsonUse.Request, _log);

    public ICommandValidator ValidatorAt(int level) => CallsAt(level);

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        (context.ReadsWhole ? CallsAt((int)context.EntryLevel) : Earlier).Apply(context, command, reply);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
    {
        var calls = this switch
        {
            { HasOwnOptions: true } => Earlier,
            { HasClosedTypes: true } => Current,
            _ => Level10Queries,
        };
        calls.Query(query, answer);
    }

    public void Publish<T>(MachineContext context, string queue, T value, PublishOptions options)
    {
        if (!IsWhole)
        {
            context.Publish(queue, value, new JsonPayloadSerializer<T>(Types.TypeOf<T>()), options);
            return;
        }

        // A type that has no metadata or breaks the rule is a fault of this build, and not of the value. So it stops the replica until
        // the build is fixed, and is not turned into a replicated result.
        IPayloadSerializer<T> serializer = this switch
        {
            { HasOwnOptions: true } or { HasClosedTypes: true } => Types.SerializerOf<T>(),
            { JudgesFields: true } => new Level10Serializer<T>(Types, JsonUse.Message, _log),
            _ => new Level9Serializer<T>(Types, isCall: false),
        };
        var payload = new ArrayBufferWriter<byte>();
        try
        {
            serializer.Serialize(value, payload);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException && !HasClosedTypes)
        {
            // Earlier levels fail only the command, and keep what it has changed so far: money is withdrawn, and its payout is never
            // sent. From level 11 on, the exception stops the replica until a fixed build applies the command whole.
            throw context.RefuseOptions($"its message cannot be serialized ({MessageJson.Explain(failure)})");
        }

        try
        {
            context.HashesBytes = !TryHash("message", value, context);
            context.Enums = Types.MessagesOf(typeof(T), isLevel10: !HasClosedTypes)?.Enums.Header;
            context.Publish(queue, payload.WrittenSpan, options);
        }
        finally
        {
            context.HashesBytes = true;
            context.Enums = null;
        }
    }

    public ulong? Digest() => _state.DigestOf(_machine.State);

    public void Save(Stream output) => _state.Save(output, _machine.State);

    public void Load(Stream input, ulong? digest)
    {
        _machine.Restore(_state.Load(input, digest));
        _hasAllResults = false;
    }

    public ReadOnlySpan<byte> ToEarlierFormat(ReadOnlySpan<byte> command) => MessageEnums.WithoutEnding(MessageEnums.WithoutLine(command));

    public ReadOnlySpan<byte> ToWholeFormat(ReadOnlySpan<byte> command, int level, bool isTyped) =>
        level >= FeatureLevel.ClosedTypes
            ? Commands.Whole!.Enums.ToLogged(command)
            : Level10Commands.ToLogged(command, mayBeForeign: level >= FeatureLevel.JudgedFields && !isTyped);

    public ulong FingerprintOf(ReadOnlySpan<byte> command, int level)
    {
        var isClosed = level >= FeatureLevel.ClosedTypes;
        var json = isClosed ? Commands.Whole! : Level10Commands.Json;
        var schema = json.Digest.Schema + (isClosed ? json.Digest.Flags : 0);
        var translated = json.Enums.TranslateCall(Level10Serializer<TCommand>.Unmarked(command));
        return CommandFingerprint.Of(JsonDigest.Mix(schema), JsonDigest.OfCommand(translated));
    }

    public MemberDigest[] TakeDigests() => [.. TakeResultDigests(), .. HasOwnDigest ? [] : _state.HashMembers(_machine.State) ?? []];

    public MemberDigest[] TakeResultDigests()
    {
        var results = _results.Take();
        var isComplete = _hasAllResults;
        _hasAllResults = true;
        return isComplete ? results : [];
    }

    public IObjectState? Copy()
    {
        if (!_machine.TryCopyState(out var copy))
        {
            return null;
        }

        if (_state.FindFault(_machine.State, copy) is not { } fault)
        {
            return _state.Detach(copy);
        }

        if (fault != _copyFault)
        {
            _copyFault = fault;
            WarnOfCopy?.Invoke(fault);
        }

        return null;
    }

    public ulong? HashFields(int bytesMax) => _state.HashFields(_machine.State, bytesMax);

    public bool TryVerify(int bytesMax, out string? loss) => _state.TryVerify(_machine.State, bytesMax, out loss);

    public byte[]? SaveInitialState()
    {
        if (!IsWhole || !TryVerify(MachineLimits.CommandBytesMax, out var loss) || loss is not null)
        {
            return null;
        }

        using var saved = new MemoryStream();
        Save(saved);
        return saved.ToArray();
    }

    public void AdoptInitialState(ReadOnlySpan<byte> saved)
    {
        if (saved.SequenceEqual(SaveInitialState()))
        {
            return;
        }

        // A build whose types cannot read that state starts from its own. The checkpoints show whether that changes a result.
        using var input = new MemoryStream(saved.ToArray());
        if (Declarations.Try<object>(() => _state.Load(input, digest: null)) is TState state)
        {
            _machine.Restore(state);
        }
    }

    private Calls CallsAt(int level) =>
        level switch
        {
            >= FeatureLevel.ClosedTypes => Current,
            >= FeatureLevel.JudgedFields => Level10,
            _ => Level9,
        };

    /// <summary>
    /// Hashes a result by its members, and returns true, unless its bytes are the same in every build, like those of a number.
    /// </summary>
    private bool TryHash<T>(string root, T value, MachineContext context)
    {
        var whole = Types.Lossless.Whole!;
        var shape = (HasClosedTypes ? whole.Shapes : whole.Level10Shapes).Of(
            typeof(T) == typeof(object) && value is not null ? value.GetType() : typeof(T)
        );
        var hasMembers = shape.IsUnion && context.EntryLevel >= FeatureLevel.JudgedFields;
        if (!hasMembers && shape is { Kind: ShapeKind.Leaf or ShapeKind.Opaque, Type.IsEnum: false })
        {
            return false;
        }

        _hasAllResults &= _results.TryAdd(root, shape, value, context.CommandNumber);
        return true;
    }

    /// <summary>Applies commands and answers queries with one set of serializers.</summary>
    private sealed class Calls : ReplicatedMachine<TCommand, TQuery, TReply>, ICommandValidator
    {
        private readonly JsonMachineCodec<TState, TCommand, TQuery, TReply> _codec;
        private readonly IPayloadSerializer<TCommand> _commands;

        public Calls(JsonMachineCodec<TState, TCommand, TQuery, TReply> codec, MachineContract<TCommand, TQuery, TReply> contract)
            : base(contract)
        {
            _codec = codec;
            _commands = contract.Commands;
        }

        public int Validate(ReadOnlySpan<byte> command, int version) => _codec._machine.VersionNeededBy(_commands.Deserialize(command));

        public override TReply Apply(MachineContext context, TCommand command)
        {
            var reply = _codec._machine.Apply(context, command);
            if (_codec.IsWhole)
            {
                context.HashesBytes = !_codec.TryHash("reply", reply, context);
            }

            return reply;
        }

        public override TReply Query(TQuery query) => _codec._machine.Query(query);

        public override void Save(Stream output, int version) => _codec.Save(output);

        public override void Load(Stream input, int version) => _codec.Load(input, digest: null);
    }
}
