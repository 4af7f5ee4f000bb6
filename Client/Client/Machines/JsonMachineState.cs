using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Released;
using Wetware.Client.Serialization.Snapshots;
using Wetware.Core.Files;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>
/// Saves, loads and hashes the state of a <see cref="JsonMachine{TState, TCommand, TQuery, TReply}"/>. Below
/// <see cref="FeatureLevel.WholeValues"/>, it does so exactly like release 0.7, even where that loses data, so that a replay agrees with its log.
/// </summary>
internal sealed class JsonMachineState<TState>
    where TState : new()
{
    private readonly PayloadJson _types;
    private readonly MemberHasher _hasher = new(isResult: false);
    private readonly LossLog _log;

    // Why release 0.7 refuses this type; null if it accepts it.
    private readonly Lazy<string?> _earlierRefusal;

    // The digests of a new state. They are subtracted, so that a new machine has the digest 0 in both formats.
    private readonly Lazy<ulong?> _earlierInitial;
    private (StateJson? Format, ulong Digest) _wholeInitial;

    /// <exception cref="InvalidOperationException">With the application's own options, JSON does not restore a field.</exception>
    public JsonMachineState(PayloadJson types, LossLog log)
    {
        types.Require(typeof(TState));
        _types = types;
        _log = log;
        _earlierRefusal = new(() => Level8States.FindLost(Earlier));
        _earlierInitial = new(() => EarlierHashOf(new()));
        if (types.Whole is null && _earlierRefusal.Value is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }
    }

    /// <inheritdoc cref="IObjectCodec.IsWhole"/>
    public bool IsWhole { get; set; }

    /// <inheritdoc cref="IObjectCodec.JudgesFields"/>
    public bool JudgesFields { get; set; }

    /// <inheritdoc cref="IObjectCodec.HasClosedTypes"/>
    public bool HasClosedTypes { get; set; }

    /// <inheritdoc cref="IObjectCodec.CanHashFields"/>
    public bool CanHashFields => IsWhole && JudgesFields && RuntimeFeature.IsDynamicCodeSupported;

    private JsonTypeInfo<TState> Earlier => field ??= _types.TypeOf<TState>();

    private StateJson Whole => HasClosedTypes && _types.Whole is not null ? Closed : Level10;

    private StateJson Closed => field ??= new(_types.Whole!.Snapshots, typeof(TState), isClosed: true);

    private StateJson Level10 => field ??= new(_types.Lossless.Whole!.Level10Snapshots, typeof(TState), isClosed: false);

    public ulong? DigestOf(TState state) => IsWhole ? WholeHashOf(state) - WholeInitial() : EarlierHashOf(state) - _earlierInitial.Value;

    /// <summary>Returns null if a converter throws. The verification of the state reports that.</summary>
    public MemberDigest[]? HashMembers(TState state)
    {
        var isComplete = _hasher.TryAdd("State", Whole.Shape, state, place: 0);
        var digests = _hasher.Take();
        return isComplete ? digests : null;
    }

    public void Save(Stream output, TState state)
    {
        // A node saves no state with a refusal below the level. A test that calls Save gets the only format that has it whole.
        if (IsWhole || _earlierRefusal.Value is not null)
        {
            Whole.Save(output, state);
        }
        else
        {
            JsonSerializer.Serialize(output, state, Earlier);
        }
    }

    /// <param name="input">A snapshot in either format.</param>
    /// <param name="digest">Its digest, if that should decide whether the types have changed since an earlier format was saved.</param>
    /// <exception cref="JsonException">This build would lose or misread a value, or one of its setters refuses it.</exception>
    public TState Load(Stream input, ulong? digest)
    {
        try
        {
            return Read(input, digest);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException && UnsupportedMembers.SetterOf(failure) is { } setter)
        {
            throw new JsonException(
                $"{setter} refuses its stored value ({failure.Message}); let its setter accept the value, or name its field after it",
                failure
            );
        }
    }

    private TState Read(Stream input, ulong? digest)
    {
        var first = input.ReadByte();
        if (first == StateJson.Mark)
        {
            IsWhole = true;
            return (TState)Whole.Load(input, _log)!;
        }

        using var json = new PrefixedStream(first, input);
        if (_earlierRefusal.Value is not null)
        {
            return (TState)Whole.LoadEarlier(json, _log)!;
        }

        if (digest is null)
        {
            return JsonSerializer.Deserialize(json, Earlier)!;
        }

        using var copy = new MemoryStream();
        json.CopyTo(copy);
        copy.Position = 0;
        var state = Declarations.Try<object>(() => JsonSerializer.Deserialize(copy, Earlier));
        copy.Position = 0;
        return state is TState same && DigestOf(same) == digest ? same : (TState)Whole.LoadEarlier(copy, _log)!;
    }

    /// <inheritdoc cref="IObjectState.TryVerify" path="/summary"/>
    public bool TryVerify(TState state, int bytesMax, out string? loss)
    {
        if (IsWhole)
        {
            return Whole.TryVerify(state, bytesMax, out loss);
        }

        loss = _earlierRefusal.Value is null ? null : $"below cluster level {FeatureLevel.WholeValues}, {_earlierRefusal.Value}";
        return true;
    }

    public ulong? HashFields(TState state, int bytesMax) => FieldHash.Of(Whole.Shape, state, bytesMax);

    /// <inheritdoc cref="CopyCheck.FindFault"/>
    public string? FindFault(TState state, TState copy) => CopyCheck.FindFault(Whole.Shape, state, copy);

    /// <summary>Binds a copy of the state to the present format, for another thread.</summary>
    public IObjectState Detach(TState copy) =>
        new Detached(
            new(_types, _log)
            {
                IsWhole = IsWhole,
                JudgesFields = JudgesFields,
                HasClosedTypes = HasClosedTypes,
            },
            copy
        );

    private ulong WholeInitial()
    {
        if (_wholeInitial.Format != Whole)
        {
            _wholeInitial = (Whole, WholeHashOf(new()) ?? 0);
        }

        return _wholeInitial.Digest;
    }

    private ulong? WholeHashOf(TState state) =>
        HashMembers(state)?.Aggregate(0UL, static (sum, member) => sum + JsonDigest.Mix(member.Id + member.Hash));

    private ulong? EarlierHashOf(TState state)
    {
        try
        {
            return JsonDigest.Of(state, Earlier);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // A value such as NaN must not stop the machine. Its snapshot fails in the same way, and reports it.
            return null;
        }
    }

    private sealed class Detached(JsonMachineState<TState> format, TState state) : IObjectState
    {
        public ulong? Digest() => format.DigestOf(state);

        public void Save(Stream output) => format.Save(output, state);

        public bool TryVerify(int bytesMax, out string? loss) => format.TryVerify(state, bytesMax, out loss);

        public ulong? HashFields(int bytesMax) => format.HashFields(state, bytesMax);
    }

    /// <summary>A stream with its first byte put back.</summary>
    private sealed class PrefixedStream(int first, Stream rest) : SequentialStream(FileAccess.Read)
    {
        private int _first = first;

        public override int Read(Span<byte> buffer)
        {
            if (_first < 0 || buffer.IsEmpty)
            {
                return rest.Read(buffer);
            }

            buffer[0] = (byte)_first;
            _first = -1;
            return 1;
        }
    }
}
