using System.Buffers;
using Wetware.Raft.Driver;

var app = WebApplication.CreateSlimBuilder(args).Build();
var counter = new Counter();
await using var member = await RaftMember.StartAsync(
    counter,
    new()
    {
        Folder = app.Configuration["folder"] ?? "data",
        Address = app.Configuration["address"] ?? "127.0.0.1:7001",
        Members = app.Configuration["members"]?.Split(',') ?? [],
    }
);

app.MapPost("/{amount}", async (long amount) => BitConverter.ToInt64(await member.ProposeAsync(BitConverter.GetBytes(amount))));
app.MapGet("/", () => member.ReadAsync(() => counter.Value));
await await Task.WhenAny(app.RunAsync(), member.Completion);

internal sealed class Counter : IStateMachine
{
    public long Value { get; private set; }

    public void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        Value += BitConverter.ToInt64(command);
        reply.Write(BitConverter.GetBytes(Value));
    }

    public void Save(Stream output) => output.Write(BitConverter.GetBytes(Value));

    public void Load(Stream input) => Value = new BinaryReader(input).ReadInt64();
}
