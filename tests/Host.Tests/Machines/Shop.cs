using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Machines;

[JsonDerivedType(typeof(Buy), "buy")]
[JsonDerivedType(typeof(Refund), "refund")]
internal abstract record Sale;

internal sealed record Buy(int Seat, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Count = null) : Sale;

internal sealed record Refund : Sale;

/// <summary>The builds of a typed machine that counts sales. Version 2 adds refunds.</summary>
internal sealed record Shop(int Version = 1)
{
    public string Name { get; init; } = "sum";

    public bool RequiresCount { get; init; }

    public bool DeclaresVersions { get; init; }

    public bool Holds { get; init; }

    public bool HasDigest { get; init; }

    public bool ForgetsFlush { get; init; }

    public bool ForgetsLoad { get; init; }

    public bool FailsSwitch { get; init; }

    public bool SavesNothingFromSwitch { get; init; }

    public int DoubledSeat { get; init; } = -1;

    /// <summary>Called with 1 for each new instance, and with -1 for each disposal.</summary>
    public Action<int>? Counted { get; init; }

    public MachineRegistration Registration =>
        new(Name, () => Version == 1 ? new Machine(this) : new NewerMachine(this)) { Version = Version, HoldUpgrade = Holds };

    private MachineContract<Sale, long, long> Contract =>
        new(
            Name,
            DeclaresVersions ? new VersionedSerializer<Sale>(static sale => sale is Refund ? 2 : 1, Json<Sale>()) : Json<Sale>(),
            Json<long>(),
            Json<long>()
        );

    public RemoteMachine<Sale, long, long> At(WetwareSession session) => session.Machines.Get(Contract);

    private JsonPayloadSerializer<T> Json<T>() =>
        new(new JsonSerializerOptions { TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Modify } } }.GetTypeInfo<T>());

    private void Modify(JsonTypeInfo type)
    {
        if (type.Type == typeof(Sale) && Version == 1)
        {
            var known = type.PolymorphismOptions!.DerivedTypes;
            known.Remove(known.Single(static one => one.DerivedType == typeof(Refund)));
        }

        type.Properties.SingleOrDefault(static one => one.Name == nameof(Buy.Count))?.IsRequired = RequiresCount;
    }

    private sealed class NewerMachine(Shop build) : Machine(build);

    private class Machine : ReplicatedMachine<Sale, long, long>, IDisposable
    {
        private readonly Shop _build;
        private long _sold;

        public Machine(Shop build)
            : base(build.Contract)
        {
            _build = build;
            build.Counted?.Invoke(1);
        }

        public override long Apply(MachineContext context, Sale command) =>
            _sold +=
                command is not Buy buy ? -1
                : buy.Seat == _build.DoubledSeat ? 2
                : 1;

        public override void OnVersion(MachineContext context, int former)
        {
            if (_build.FailsSwitch && former > 0)
            {
                throw new InvalidOperationException("no conversion");
            }
        }

        public override long Query(long query) => _sold;

        public override ulong? Digest() => _build.HasDigest ? (ulong)_sold : null;

        public override void Save(Stream output, int version)
        {
            var writer = new StreamWriter(output) { AutoFlush = !_build.ForgetsFlush && !(_build.SavesNothingFromSwitch && version > 1) };
            writer.Write(new string('x', (int)_sold));
        }

        public override void Load(Stream input, int version) => _sold = _build.ForgetsLoad ? 0 : new StreamReader(input).ReadToEnd().Length;

        public void Dispose() => _build.Counted?.Invoke(-1);
    }
}
