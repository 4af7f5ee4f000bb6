using System.Collections.Concurrent;
using System.Net;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Budget;

/// <summary>One kind of input against a real node: its connections, its random choices, and what the node has refused.</summary>
internal sealed class Flood(WwNode node, ulong seed, int number) : IAsyncDisposable
{
    private static readonly WetwareClientOptions s_options = WetwareClientOptions.Default with { OutageMax = TimeSpan.FromSeconds(20) };

    private readonly ConcurrentBag<WetwareClient> _clients = [];
    private readonly Lock _gate = new();
    private Prng _random = new(seed);
    private WetwareClient? _first;

    public static CancellationToken Limit => TestContext.Current.CancellationToken;

    public WwNode Node => node;

    /// <summary>Its own address for HTTP. The new connections of one address push out the older ones, and could do so with all of another flood.</summary>
    public IPAddress Source { get; } = new([127, 0, 0, (byte)(2 + number)]);

    public WetwareSession Session => _first!.Session;

    /// <summary>The messages of the node's refusals.</summary>
    public ConcurrentQueue<string> Refusals { get; } = new();

    /// <summary>The kinds of the commands and operations, and the routes, that the node has carried out.</summary>
    public ConcurrentDictionary<object, bool> Done { get; } = new();

    /// <summary>A name that no other flood uses.</summary>
    public string Name(string name) => $"f{number}-{name}";

    /// <summary>The largest value in half of the cases, and otherwise one in the upper half of the range.</summary>
    public int UpTo(int most)
    {
        lock (_gate)
        {
            return _random.Chance(0.5) ? most : _random.Between((most + 1) / 2, most);
        }
    }

    public async Task<WetwareSession> ConnectAsync()
    {
        var client = await WetwareClient.ConnectAsync([node.Address], s_options, Limit);
        _clients.Add(client);
        _first ??= client;
        return client.Session;
    }

    public async Task<QueueId> CreateAsync(string name, QueueOptions options = default) =>
        (await DoAsync(QueueCommand.CreateQueue(Name(name), options))).Queue;

    public Task<QueueReply> DoAsync(IEnumerable<QueueOperation> operations, WetwareSession? session = null) =>
        DoAsync(QueueCommand.Transact([.. operations]), session);

    /// <exception cref="WetwareException">The node has refused the command.</exception>
    public async Task<QueueReply> DoAsync(QueueCommand command, WetwareSession? session = null)
    {
        var reply = await (session ?? Session).Queues.Commands.ExecuteAsync(command, Limit);
        QueueFailures.ThrowUnlessOk(reply.Status, $"{command.Kind}");
        Done[command.Kind] = true;
        foreach (var kind in command.Operations.Select(static operation => operation.Kind).Distinct())
        {
            Done[kind] = true;
        }

        return reply;
    }

    /// <summary>Repeats a step on several connections, until the node refuses it on each, or the steps are used up.</summary>
    public Task RepeatAsync(int connections, int steps, Func<WetwareSession, int, Task> step)
    {
        var taken = 0;
        return Task.WhenAll(
            Enumerable
                .Range(0, connections)
                .Select(_ =>
                    UntilRefusedAsync(async () =>
                    {
                        var session = await ConnectAsync();
                        while (Interlocked.Increment(ref taken) is var next && next <= steps)
                        {
                            await step(session, next);
                        }
                    })
                )
        );
    }

    /// <summary>A node can also defend itself by closing a connection, or be too busy to answer in time.</summary>
    public async Task UntilRefusedAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (WetwareException refusal)
            when (refusal.Reason
                    is FailureReason.Exhausted
                        or FailureReason.Unavailable
                        or FailureReason.OutcomeUnknown
                        or FailureReason.TimedOut
            )
        {
            Refusals.Enqueue(refusal.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            await client.DisposeAsync();
        }
    }
}
