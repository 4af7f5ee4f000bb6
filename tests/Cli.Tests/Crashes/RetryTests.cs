using System.Buffers;
using System.Text;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Rpc;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crashes;

/// <summary>
/// The same bytes of a command, sent twice. They contain a command session and a sequence number, so the command takes effect only once.
/// </summary>
[Long]
public sealed class RetryTests : IDisposable
{
    private readonly PeerKey _key = SecretHolder.NewKey(MembershipCertificate.AdminRole);
    private readonly Dialer _dialer;

    public RetryTests() => _dialer = new Dialer(_key, "ww", Dialer.NewSecurity(_key, "ww", isInsecure: false), Patience.Limit);

    public void Dispose()
    {
        _dialer.Security.Dispose();
        _key.Dispose();
    }

    [Fact]
    public async Task Commands_that_are_sent_again_after_crashes_count_once_and_get_the_same_reply()
    {
        var prng = new Prng(Property.Seed());
        using var cluster = await Trio.StartAsync();
        var leader = await cluster.LeaderAsync();
        var session = (await InsistAsync(leader, Encode(QueueCommand.OpenSession))).Session;
        var queue = (await InsistAsync(leader, Encode(QueueCommand.CreateQueue("t", QueueOptions.Default), session, 1))).Queue;
        var commands = Enumerable
            .Range(2, QueueLimits.SessionWindow - 1)
            .Select(number =>
                Encode(QueueCommand.Transact(QueueOperation.Enqueue(queue, Encoding.UTF8.GetBytes($"{number}"))), session, (ulong)number)
            )
            .ToArray();

        var first = await TryUntilKilledAsync(leader, commands, killAfter: prng.Between(1, commands.Length - 1));
        var second = await InsistAsync(cluster.Nodes.First(node => node.IsRunning), commands);
        foreach (var node in cluster.Nodes)
        {
            node.Kill();
        }

        // The nodes restart in order: the founder starts without waiting for the others, and the others wait for the founder.
        foreach (var node in cluster.Nodes)
        {
            await node.StartAsync();
        }

        var third = await InsistAsync(leader, commands);
        for (var i = 0; i < commands.Length; i++)
        {
            Assert.True(first[i] is null || Offset(first[i]!) == Offset(second[i]));
            Assert.Equal(Offset(second[i]), Offset(third[i]));
        }

        await using var client = await WetwareClient.ConnectAsync(
            [leader.Address],
            WetwareClientOptions.Default with
            {
                Timeout = Patience.Limit,
            },
            TestContext.Current.CancellationToken
        );
        var stored = await client.Session.Queues.Commands.QueryAsync(QueueQuery.Scan(queue, 0, 100), TestContext.Current.CancellationToken);
        Assert.Equal(
            commands.Select((_, i) => $"{i + 2}").Order(StringComparer.Ordinal),
            stored.Entries.Select(entry => Encoding.UTF8.GetString(entry.Payload.Span)).Order(StringComparer.Ordinal)
        );
        await cluster.ConvergedAsync();
    }

    /// <summary>Kills the node during the first attempts. Some of them have an answer, and the outcome of others is unknown.</summary>
    private async Task<QueueReply?[]> TryUntilKilledAsync(WwNode leader, byte[][] commands, int killAfter)
    {
        var tries = commands.Select(command => TryAsync(leader, command)).ToArray();
        var ended = 0;
        await foreach (var _ in Task.WhenEach(tries))
        {
            if (++ended == killAfter)
            {
                leader.Kill();
                break;
            }
        }

        return await Patience.For(Task.WhenAll(tries), "the first tries to end");
    }

    private static ulong Offset(QueueReply reply)
    {
        Assert.Equal(QueueStatus.Ok, reply.Status);
        return reply.Outcomes[0].Offset;
    }

    private static byte[] Encode(QueueCommand command, ulong session = 0, ulong number = 0)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session, number, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private async Task<QueueReply[]> InsistAsync(WwNode node, byte[][] commands)
    {
        var replies = new QueueReply[commands.Length];
        for (var i = 0; i < commands.Length; i++)
        {
            replies[i] = await InsistAsync(node, commands[i]);
        }

        return replies;
    }

    private async Task<QueueReply> InsistAsync(WwNode node, byte[] command) =>
        (
            await Patience.Until(
                () => TryAsync(node, command),
                reply => reply is not null,
                $"a command to be committed through {node.Name}"
            )
        )!;

    /// <summary>Sends a command once.</summary>
    /// <returns>The reply; null if the outcome is unknown.</returns>
    private async Task<QueueReply?> TryAsync(WwNode node, byte[] command)
    {
        try
        {
            await using var remote = await _dialer.DialAsync(
                Multiaddr.Parse(node.Address),
                PeerId.None,
                TestContext.Current.CancellationToken
            );
            using var answer = remote.Session.Wire.Queue.Propose(command, 0, TestContext.Current.CancellationToken);
            var outcome = OutcomeCodec.Read((await answer).Outcome);
            return outcome.Kind == OutcomeKind.Committed ? QueueCodec.DecodeReply(outcome.Reply) : null;
        }
        catch (Exception failure) when (failure is WetwareException or RpcException)
        {
            return null;
        }
    }
}
