using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;

namespace Wetware.Bench.Embedding;

/// <summary>
/// Concurrent calls of a typed JSON machine, a log and locks. The calls pass numbers or a reused buffer, so every allocated byte comes from
/// Wetware.
/// </summary>
internal sealed partial class CallLoads(WetwareSession session, ReplicatedLog log)
{
    public const int InFlight = 64;

    private static readonly JsonPayloadSerializer<long> s_numbers = new(Json.Default.Int64);
    private static readonly MachineContract<long, long, long> s_contract = new("sum", s_numbers, s_numbers, s_numbers);

    private readonly RemoteMachine<long, long, long> _sum = session.Machines.Get(s_contract);
    private readonly byte[] _entry = new byte[HostLoads.PayloadBytes];

    public static MachineRegistration Machine { get; } = new(s_contract.Name, static () => new Sum());

    public Task ExecuteAsync(int count, Action done, CancellationToken stop) =>
        RunAsync(count, done, () => _sum.ExecutePooledAsync(1, stop), static sum => sum > 0);

    public Task QueryAsync(int count, Action done, CancellationToken stop) =>
        RunAsync(count, done, () => _sum.QueryPooledAsync(0, stop), static sum => sum > 0);

    public async Task AppendAsync(int count, Action done, CancellationToken stop)
    {
        var first = await log.GetEndAsync(stop);
        await RunAsync(count, done, () => log.AppendPooledAsync(_entry, cancellationToken: stop), offset => offset >= first);
        HostLoads.Check(await log.TrimAsync(first + (ulong)count, stop) == count);
    }

    /// <summary>Each caller has a lock of its own.</summary>
    public Task LockAsync(int count, Action done, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, InFlight).Select(caller => LockAsync($"job-{caller}", count / InFlight, done, stop)));

    private static Task RunAsync<T>(int count, Action done, Func<ValueTask<T>> call, Func<T, bool> isRight)
    {
        return Task.WhenAll(Enumerable.Range(0, InFlight).Select(_ => CallAsync()));

        async Task CallAsync()
        {
            for (var i = 0; i < count / InFlight; i++)
            {
                HostLoads.Check(isRight(await call()));
                done();
            }
        }
    }

    private async Task LockAsync(string name, int count, Action done, CancellationToken stop)
    {
        var token = 0UL;
        for (var i = 0; i < count; i++)
        {
            await using (var held = await session.Locks.AcquireAsync(name, cancellationToken: stop))
            {
                HostLoads.Check(held.FencingToken > token);
                token = held.FencingToken;
            }

            done();
        }
    }

    private sealed class Sum() : ReplicatedMachine<long, long, long>(s_contract)
    {
        private long _sum;

        public override long Apply(MachineContext context, long command) => _sum += command;

        public override long Query(long query) => _sum;

        public override void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_sum));

        public override void Load(Stream input, int version) => _sum = new BinaryReader(input).ReadInt64();
    }

    [JsonSerializable(typeof(long))]
    private sealed partial class Json : JsonSerializerContext;
}
