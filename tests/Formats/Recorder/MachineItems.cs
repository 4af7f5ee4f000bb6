using System.Buffers;
using System.Text;
using Wetware.Client;
using Wetware.Protocol.Machines;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>A state machine that joins its commands, with a timer and a published message for each.</summary>
internal sealed class MachineItems : IReplicatedMachine
{
    private const string Name = "fixture";

    private string _text = "";

    public static MachineRegistration Registration { get; } = new(Name, static () => new MachineItems());

    /// <summary>Executes a command, and waits until its message has arrived.</summary>
    public static async Task WriteAsync(WetwareSession session, string prefix, CancellationToken limit)
    {
        var queue = await session.Queues.OpenAsync($"{prefix}/published", default, limit);
        await session.Machines.Get(Name).ExecuteAsync(Encoding.UTF8.GetBytes(prefix), limit);
        await queue.FollowAsync(cancellationToken: limit).FirstAsync(limit);
    }

    /// <summary>The state, and which timers it still has. Empty for a cluster without machines.</summary>
    public static async Task<List<string>> ListAsync(WetwareSession session, CancellationToken limit) =>
        (await session.Machines.ListAsync(limit)).Count > 0
            ? [$"machine {Encoding.UTF8.GetString(await session.Machines.Get(Name).ExecuteAsync([], limit))}"]
            : [];

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var word = Encoding.UTF8.GetString(command);
        if (word.Length == 0)
        {
            var timers = _text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Count(context.CancelTimer);
            Encoding.UTF8.GetBytes(Line($"version {context.Version} timers {timers} text{_text}"), reply);
            return;
        }

        _text += $" {word}";
        context.SetTimer(word, context.Time.AddYears(90));
        context.Publish($"{word}/published", command);
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => Encoding.UTF8.GetBytes(_text, answer);

    public void Save(Stream output, int version) => output.Write(Encoding.UTF8.GetBytes(_text));

    public void Load(Stream input, int version)
    {
        using var reader = new StreamReader(input);
        _text = reader.ReadToEnd();
    }
}
