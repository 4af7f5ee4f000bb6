using System.Buffers;
using System.Text;
using Wetware.Client;
using Wetware.Protocol.Machines;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>A state machine that joins its commands, with a timer and a published message for each.</summary>
/// <param name="setsDateTimers">False for the code that has written format 6. A replica whose replay differs does not answer.</param>
internal sealed class MachineItems(bool setsDateTimers) : IReplicatedMachine, ICommandValidator
{
    private const string Name = "fixture";

    /// <summary>The first byte of a command that publishes with options, to the queue whose name follows.</summary>
    private const byte WithOptions = 1;
    private const byte WithLargeReply = 2;

    private string _text = "";

    public static MachineRegistration Registration(bool setsDateTimers = true) =>
        new(Name, () => new MachineItems(setsDateTimers)) { IdempotencyKeyLifetime = TimeSpan.FromDays(365) };

    /// <summary>Executes two commands, and waits until their messages have arrived.</summary>
    public static async Task WriteAsync(WetwareSession session, string prefix, CancellationToken limit)
    {
        var queue = await session.Queues.OpenAsync($"{prefix}/published", default, limit);
        await session.Machines.Get(Name).ExecuteAsync(Encoding.UTF8.GetBytes(prefix), idempotencyKey: prefix, limit);
        await queue.FollowAsync(cancellationToken: limit).FirstAsync(limit);

        var other = await session.Queues.OpenAsync($"{prefix}/with-options", default, limit);
        await session.Machines.Get(Name).ExecuteAsync((byte[])[WithOptions, .. Utf8(other.Name)], limit);
        await Polling.UntilAsync(async () => (await other.StatsAsync(limit)).Accepted == 2);
    }

    /// <summary>Executes a command as another account than the node's, so that its idempotency key has an alias.</summary>
    public static async Task WriteAsClientAsync(Host.WetwareNode node, string identityFile, string prefix, CancellationToken limit)
    {
        await node.Session.Members.SetPolicyAsync("[anyone]\nmachines = true\n", limit);
        await using var client = await WetwareClient.ConnectAsync([$"{node.Addresses[0]}"], new() { IdentityFile = identityFile }, limit);
        await client.Session.Machines.Get(Name).ExecuteAsync([], idempotencyKey: $"{prefix}/client", limit);
    }

    /// <summary>Renames the machine, and makes its next backup save the state instead of carrying the entries over.</summary>
    public static async Task PrepareSnapshotAsync(WetwareSession session, CancellationToken limit)
    {
        await session.Machines.RenameAsync(Name, "renamed", limit);
        for (var i = 0; i < 5; i++)
        {
            await session.Machines.Get(Name).ExecuteAsync(new byte[MachineLimits.CommandBytesMax], limit);

            // These idempotency records fill a part.
            await session.Machines.Get(Name).ExecuteAsync([WithLargeReply], idempotencyKey: $"large/{i}", limit);
        }

        using var backup = await session.OpenBackupAsync(cancellationToken: limit);
        await backup.FinishAsync(limit);
    }

    /// <summary>The state, and which timers it still has. Empty for a cluster without machines.</summary>
    public static async Task<List<string>> ListAsync(WetwareSession session, CancellationToken limit)
    {
        if (await session.Machines.ListAsync(limit) is not [var machine])
        {
            return [];
        }

        List<string> lines = [];
        if (machine.FormerName is { } former)
        {
            // Its key is stored, so this repeat adds nothing to the text.
            await session.Machines.Get(Name).ExecuteAsync("snapshot"u8, idempotencyKey: "snapshot", limit);
            lines.Add($"machine {machine.Name} was {former}");
        }

        return [.. lines, $"machine {Encoding.UTF8.GetString(await session.Machines.Get(Name).ExecuteAsync([], limit))}"];
    }

    public int Validate(ReadOnlySpan<byte> command, int version) => version;

    public ulong? Digest() => (ulong)_text.Length;

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        if (command is [0, ..])
        {
            return;
        }

        if (command is [WithLargeReply])
        {
            reply.Write(new byte[MachineLimits.ReplyBytesMax]);
            return;
        }

        if (command is [WithOptions, .. var queue])
        {
            var options = new PublishOptions
            {
                Headers = new Dictionary<string, string>(StringComparer.Ordinal) { ["trace"] = "machine" },
                Group = "customer",
                Priority = 3,
                TimeToLive = TimeSpan.FromDays(45 * 365),
            };
            context.Publish(Encoding.UTF8.GetString(queue), "later"u8, options with { Group = null, Delay = TimeSpan.FromDays(40 * 365) });
            context.Publish(Encoding.UTF8.GetString(queue), "grouped"u8, options);
            return;
        }

        var word = Encoding.UTF8.GetString(command);
        if (word.Length == 0)
        {
            var timers = _text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Count(context.CancelTimer);
            Encoding.UTF8.GetBytes(Line($"version {context.Version} timers {timers} text{_text}"), reply);
            return;
        }

        _text += $" {word}";
        context.SetTimer(word, context.Time.AddYears(90));
        if (setsDateTimers)
        {
            context.SetDateTimer($"{word} on a date", context.Date.AddYears(90));
        }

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
