using Wetware.Client;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Fuzz.Processes;

namespace Wetware.Fuzz.Hostile;

/// <summary>
/// A member of the consensus that has gone bad: forged messages come from its real key, node id and process id, while it also works as
/// before. Such a member can lose and forge what the queues contain. But no node may end, grow or stop answering, and clients get an answer
/// or a clear error.
/// </summary>
internal static class Traitor
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    /// <summary>How long a client waits at most for an answer or a clear error: longer than it looks for a node with a leader.</summary>
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(100);
    private static readonly WetwareClientOptions s_options = WetwareClientOptions.Default with { Timeout = s_patience };

    public static async Task RunAsync(Cluster cluster, TimeSpan time, Prng random, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watches = cluster.Hosts.Select(static host => new Watch(host)).ToArray();
        var watching = watches.Select(watch => Task.Run(() => watch.RunAsync(end.Token), end.Token)).ToArray();
        await Task.Delay(TimeSpan.FromSeconds(3), cancellationToken).ConfigureAwait(false);
        Array.ForEach(watches, static watch => watch.IsQuiet());
        Array.ForEach(watches, static watch => watch.Begin());
        var bad = cluster.Hosts[0];
        using var key = IdentityFile.Load(Path.Combine(bad.Data, "identity.pem"));
        var speaker = await SpeakerAsync(bad, key).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        var speaking = cluster
            .Hosts.Skip(1)
            .SelectMany(host =>
                new[] { ForgedMessages.SendMessagesAsync, ForgedMessages.SendSnapshotAsync }.Select(say =>
                    ForgedMessages.SpeakAsync(speaker with { }, host.Address, random.Fork(), say, limit.Token)
                )
            );
        var (answers, refusals) = (0, new Dictionary<string, int>());
        var writing = Task.Run(
            async () =>
            {
                while (!limit.IsCancellationRequested)
                {
                    var failure = await WriteAsync(cluster, cancellationToken).ConfigureAwait(false);
                    answers += failure is null ? 1 : 0;
                    refusals[failure ?? ""] = refusals.GetValueOrDefault(failure ?? "") + 1;
                }
            },
            cancellationToken
        );
        await Task.WhenAll([.. speaking, writing]).WaitAsync(cancellationToken).ConfigureAwait(false);
        Console.WriteLine(string.Join("; ", watches.AsEnumerable()));
        if (watches.Select(static watch => watch.ExcessMemory(0)).FirstOrDefault(static excess => excess is not null) is { } excess)
        {
            throw new ProcessFailure(excess);
        }

        await end.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(watching).ConfigureAwait(false);
        foreach (var (text, count) in refusals.OrderByDescending(static one => one.Value).Take(10))
        {
            Console.WriteLine($"  {count} {(text.Length > 0 ? text : "written")}");
        }

        Console.WriteLine($"ok: all nodes live and answer; clients wrote {answers} times, and got a clear error otherwise");
    }

    private static async Task<ForgedMessages.Speaker> SpeakerAsync(RealHost host, Wetware.Core.Identity.PeerKey key)
    {
        var client = await WetwareClient.ConnectAsync([host.Address], s_options).ConfigureAwait(false);
        await using var closing = client.ConfigureAwait(false);
        var status = (await client.Session.StatusAsync().ConfigureAwait(false))[0];
        return new ForgedMessages.Speaker(key, status.Node, client.Session.Server);
    }

    /// <summary>Writes a message as a client would.</summary>
    /// <returns>Null on success, and otherwise the first line of the error message.</returns>
    /// <exception cref="ProcessFailure">There was neither an answer nor an error in time.</exception>
    private static async Task<string?> WriteAsync(Cluster cluster, CancellationToken cancellationToken)
    {
        var failure = await Deadline
            .CallAsync(
                "publishing a message",
                s_answer,
                async token =>
                {
                    var client = await WetwareClient.ConnectAsync(cluster.Addresses, s_options, token).ConfigureAwait(false);
                    await using var closing = client.ConfigureAwait(false);
                    var queue = await client.Session.Queues.OpenAsync("some", cancellationToken: token).ConfigureAwait(false);
                    await queue.PublishAsync(default, cancellationToken: token).ConfigureAwait(false);
                },
                cancellationToken
            )
            .ConfigureAwait(false);
        return failure is OperationCanceledException
            ? throw new ProcessFailure($"a client waited {s_answer.TotalSeconds:0} s for an answer or an error")
            : failure?.Message.Split('\n')[0];
    }
}
