using System.Buffers;
using System.Text;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Replication;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>
/// Decides which queues the commands and queries of a session can use, and how. The queues of the cluster itself are out of reach for all
/// sessions. Safe for concurrent use.
/// </summary>
/// <param name="names">
/// The names of the queues in Raft group 1, by number. Grants name queues, but most commands contain only their numbers.
/// </param>
/// <param name="placed">The names of the other queues.</param>
/// <param name="rights">The rights of the session.</param>
/// <param name="commandBudget">Refuses commands for which there is no memory.</param>
internal sealed class QueueGate(QueueNames names, QueueNames placed, SessionRights rights, CommandBudget commandBudget)
{
    /// <summary>
    /// The set of a command's queue uses is not returned to the pool if it has more entries than this, because clearing it would take long.
    /// </summary>
    private const int ReusedUsesMax = 64;

    private static readonly string[] s_actions = [GrantText.Publish, GrantText.Consume, GrantText.Manage];
    private readonly uint _account = rights.Number;

    // Only the pattern <c>*</c> matches the empty name. If the session has it, keys need no check, and so no conversion to strings.
    private readonly bool _readsAllKeys = rights.Allows(ServiceNames.Queues, GrantText.Read, "");
    private readonly bool _writesAllKeys = rights.Allows(ServiceNames.Queues, GrantText.Write, "");

    /// <inheritdoc cref="SessionContext.ReservedKeys"/>
    public string? ReservedKeys { get; init; }

    /// <summary>The number of the account whose idempotency records the session uses.</summary>
    public uint RecordOwner { get; init; }

    /// <summary>Learns which queues the session consumes.</summary>
    public RecentConsumers? Consumers { get; init; }

    /// <summary>Checks a command. If it is then <see cref="CheckedCommand.LacksAccount"/>, it must pass <see cref="AddAccount"/>.</summary>
    /// <param name="group">The group of the command.</param>
    /// <param name="command">The command.</param>
    /// <exception cref="WetwareException">The session has no access to a queue.</exception>
    /// <exception cref="DecodeException">The command is malformed.</exception>
    public async ValueTask<CheckedCommand> CheckAsync(GroupId group, ReadOnlyMemory<byte> command)
    {
        var uses = Pool<HashSet<(QueueId Queue, string Action)>>.Rent();
        var read = Read(group, command, uses);
        RequireMemory(group, read, command);
        foreach (var target in read.Targets ?? [])
        {
            RequireMemory(target.Group, read, command);
        }

        var made = read.Opened;
        var deadLetters = read.DeadLetters;
        foreach (var (queue, action) in uses)
        {
            var name = await NameAsync(queue).ConfigureAwait(false);
            Check(name, action);
            if (action == GrantText.Consume && !read.IsRedrive)
            {
                Consumers?.Note(name, rights.Account);
            }
        }

        if (uses.Count <= ReusedUsesMax)
        {
            uses.Clear();
            Pool<HashSet<(QueueId Queue, string Action)>>.Return(uses);
        }

        if (made is not null && !await CanOpenAsync(made).ConfigureAwait(false))
        {
            Check(made, GrantText.Manage);
        }

        // A queue publishes its dead letters with the rights of its creator. An existing queue may be deleted before this command is
        // applied, so every command that could create the queue needs the right to publish to its dead-letter queue.
        if (deadLetters.Length > 0)
        {
            Check(deadLetters, GrantText.Publish);
        }

        return read;
    }

    /// <summary>
    /// Writes a command that lacks the session's account into <c>copy</c>, with that account. Call it only when the command has its permit
    /// from the <see cref="CommandLimiter"/>: no budget counts the copy of a command that still waits.
    /// </summary>
    /// <exception cref="DecodeException">The command is malformed.</exception>
    public CheckedCommand AddAccount(in CheckedCommand command, PooledBuffer copy) =>
        command.LacksAccount
            ? command with
            {
                Bytes = QueueCodec.ForAccount(command.Bytes, _account, RecordOwner, copy),
                LacksAccount = false,
            }
            : command;

    /// <summary>Caches the name of an opened queue. Later commands then need no asynchronous lookup, which could reorder them.</summary>
    public void Learn(string name, GroupId group, ReadOnlyMemory<byte> answer)
    {
        if (QueueCodec.DecodeReply(answer) is { Status: QueueStatus.Ok } reply)
        {
            NamesIn(group).Add(reply.Queue with { Group = group }, name);
        }
    }

    /// <summary>Checks a query before it is answered.</summary>
    /// <exception cref="WetwareException">The session has no access to a queue.</exception>
    /// <exception cref="DecodeException">The query is malformed.</exception>
    public async ValueTask CheckQueryAsync(GroupId group, ReadOnlyMemory<byte> query)
    {
        var (queue, name, reads) = ReadQuery(query);
        name ??= queue is { } number ? await NameAsync(number with { Group = group }).ConfigureAwait(false) : null;
        if (name is null)
        {
            return;
        }

        GrantText.RequireFree(name, "queue");
        if (reads)
        {
            Check(name, GrantText.Consume);
        }
        else if (!IsKnown(name))
        {
            // The error names no specific right, because any right to the queue would be enough, and the client may not need the right to
            // consume.
            throw rights.Denied($"{ServiceNames.Queues}={name}");
        }
    }

    /// <summary>
    /// Removes from an answer the queues to which the session has no access. If the answer describes a single queue, caches its name.
    /// </summary>
    public ReadOnlyMemory<byte> Filter(GroupId group, ReadOnlyMemory<byte> answer)
    {
        using var message = new ScratchReader(answer);
        var all = message.GetRoot<Wire.Answer.Reader>();
        if (all.Which == Wire.Answer.Which.Queue)
        {
            NamesIn(group).Add(new QueueId(all.Queue.Id) { Group = group }, all.Queue.Name.ToString());
        }

        if (all.Which != Wire.Answer.Which.Queues)
        {
            return answer;
        }

        var seen = new List<Wire.Answer.QueueInfo.Reader>();
        foreach (var queue in all.Queues)
        {
            if (IsKnown(queue.Name.ToString()))
            {
                seen.Add(queue);
            }
        }

        using var filtered = new MessageBuilder();
        var wire = filtered.InitRoot<Wire.Answer.Builder>();
        wire.Status = all.Status;
        wire.Clock = all.Clock;
        var list = wire.InitQueues(seen.Count);
        for (var i = 0; i < seen.Count; i++)
        {
            list[i].Raw.CopyFrom(seen[i].Raw);
        }

        var output = new ArrayBufferWriter<byte>();
        filtered.WriteTo(output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Whether the session may open a queue. Creating it needs the right to manage it; for an existing queue, any right to it is enough.
    /// </summary>
    private async ValueTask<bool> CanOpenAsync(string name) =>
        IsKnown(name)
        && (
            rights.Allows(ServiceNames.Queues, GrantText.Manage, name)
            || await names.ExistsAsync(name).ConfigureAwait(false)
            || await placed.ExistsAsync(name).ConfigureAwait(false)
        );

    /// <summary>Whether the session may know that the queue exists, which requires at least one right to the queue.</summary>
    public bool IsKnown(string name) =>
        !name.StartsWith(GrantText.Reserved, StringComparison.Ordinal)
        && s_actions.Any(action => rights.Allows(ServiceNames.Queues, action, name));

    private void RequireMemory(GroupId group, in CheckedCommand read, ReadOnlyMemory<byte> command)
    {
        if (commandBudget.HasAlarm(group))
        {
            var adds = commandBudget.AlarmsFor(CommandEffects.Of(command));
            commandBudget.Require(group, adds | (read.IsLease ? MemoryAlarms.Replies : MemoryAlarms.None));
        }
    }

    private void Check(string name, string action)
    {
        GrantText.RequireFree(name, "queue");
        rights.Require(ServiceNames.Queues, action, name);
    }

    /// <summary>Checks whether a session can wait for messages of a queue.</summary>
    /// <exception cref="WetwareException">The session cannot consume them.</exception>
    public async ValueTask CheckAsync(QueueId queue)
    {
        var name = await NameAsync(queue).ConfigureAwait(false);
        Check(name, GrantText.Consume);
        Consumers?.Note(name, rights.Account);
    }

    /// <summary>
    /// Returns the name of a queue. An unknown queue number is refused, because a reserved queue could get that number before the command
    /// is applied.
    /// </summary>
    public async ValueTask<string> NameAsync(QueueId queue) =>
        await NamesIn(queue.Group).FindAsync(queue).ConfigureAwait(false)
        ?? throw new WetwareException(FailureReason.NotFound, $"there is no queue {queue.Value}");

    private QueueNames NamesIn(GroupId group) => group == GroupInfo.First ? names : placed;

    /// <summary>Checks the access to all keys with a prefix. A grant for the exact key "a" does not cover the prefix "a".</summary>
    private void CheckPrefix(ReadOnlySpan<byte> prefix)
    {
        if (!_readsAllKeys)
        {
            rights.Require(ServiceNames.Queues, GrantText.Read, Encoding.UTF8.GetString(prefix) + "*");
        }
    }

    private void CheckKey(ReadOnlySpan<byte> key, string action)
    {
        if (key.StartsWith(QueueLimits.ReservedNames) || !(action == GrantText.Read ? _readsAllKeys : _writesAllKeys))
        {
            var name = Encoding.UTF8.GetString(key);
            if (ReservedKeys is { } own && name.StartsWith(own, StringComparison.Ordinal))
            {
                return;
            }

            GrantText.RequireFree(name, "key");
            rights.Require(ServiceNames.Queues, action, name);
        }
    }

    private static DataReader? KeyOf(Wire.Operation.Reader operation) =>
        operation.Which switch
        {
            Wire.Operation.Which.Expect => operation.Expect.Key,
            Wire.Operation.Which.Put => operation.Put.Key,
            Wire.Operation.Which.Delete => operation.Delete,
            _ => null,
        };

    /// <summary>Reads a command, and collects what it does with which queues.</summary>
    private CheckedCommand Read(GroupId group, ReadOnlyMemory<byte> command, HashSet<(QueueId Queue, string Action)> uses)
    {
        var creates = false;
        var leases = false;
        using var message = new ScratchReader(command);
        var wire = message.GetRoot<Wire.Command.Reader>();
        switch (wire.Which)
        {
            case Wire.Command.Which.CreateQueue:
                var name = PeerText.Read(wire.CreateQueue.Name);
                var deadLetters = PeerText.Read(wire.CreateQueue.Retention.DeadLetters);
                return new(QueueCodec.ForAccount(command, _account)) { Opened = name, DeadLetters = deadLetters };
            case Wire.Command.Which.Lease:
                uses.Add((new QueueId(wire.Lease.Queue) { Group = group }, GrantText.Consume));
                return new(command) { IsLease = true };
            case Wire.Command.Which.Transact:
                creates = Read(group, wire.Transact, uses);
                break;
            case Wire.Command.Which.Batch:
                creates = Read(group, wire.Batch, uses);
                leases = wire.Batch.HasLease;
                break;
            case Wire.Command.Which.Across:
                return new(command) { Targets = Read(group, wire.Across, uses) };
            case Wire.Command.Which.Purge:
                uses.Add((new QueueId(wire.Purge.Queue) { Group = group }, GrantText.Manage));
                break;
            case Wire.Command.Which.Discard:
                uses.Add((new QueueId(wire.Discard.Queue) { Group = group }, GrantText.Manage));
                break;
            case Wire.Command.Which.Pause:
                uses.Add((new QueueId(wire.Pause.Queue) { Group = group }, GrantText.Manage));
                break;
            case Wire.Command.Which.Subscribe:
                Read(group, wire.Subscribe, uses);
                break;
            case Wire.Command.Which.PassOn:
                uses.Add((new QueueId(wire.PassOn) { Group = group }, GrantText.Consume));
                break;
            case Wire.Command.Which.Declare:
                var right = (DeclaredUse)wire.Declare.Use switch
                {
                    DeclaredUse.Subscriber when wire.Declare.Application.Utf8.IsEmpty => GrantText.Publish,
                    DeclaredUse.Consumer or DeclaredUse.Subscriber => GrantText.Consume,
                    _ => GrantText.Manage,
                };
                uses.Add((new QueueId(wire.Declare.Queue) { Group = group }, right));
                break;
            case Wire.Command.Which.UpdateQueue:
                uses.Add((new QueueId(wire.UpdateQueue.Queue) { Group = group }, GrantText.Manage));
                var target = PeerText.Read(wire.UpdateQueue.Options.Retention.DeadLetters);
                return new(command)
                {
                    DeadLetters = target == PeerText.Read(wire.UpdateQueue.Expected.Retention.DeadLetters) ? "" : target,
                };
            case Wire.Command.Which.Redrive:
                uses.Add((new QueueId(wire.Redrive.Queue) { Group = group }, GrantText.Consume));
                uses.Add((new QueueId(wire.Redrive.Source) { Group = group }, GrantText.Manage));
                return new(command) { IsRedrive = true };
            case Wire.Command.Which.DeleteQueue:
                var deleted = new QueueId(wire.DeleteQueue) { Group = group };
                uses.Add((deleted, GrantText.Manage));
                return new(command) { Deleted = deleted };
            case Wire.Command.Which.OpenSession:
                creates = true;
                break;
            case Wire.Command.Which.Tick or Wire.Command.Which.CloseSession:
                break;
            default:
                throw new WetwareException(
                    FailureReason.Invalid,
                    $"the command is of a kind that this node does not take from clients ({wire.Which}); it runs Wetware {Release.Current}"
                );
        }

        return new(command) { IsLease = leases, LacksAccount = creates };
    }

    /// <summary>
    /// A subscription reads the messages of its source, and publishes them to the subscriber. The right to publish is checked for the
    /// subscriber's name as well as for its id, because the name says which subscription is replaced.
    /// </summary>
    private void Read(GroupId group, Wire.Subscription.Reader wire, HashSet<(QueueId Queue, string Action)> uses)
    {
        var source = new QueueId(wire.Queue) { Group = group };
        if (wire.Ends)
        {
            uses.Add((source, GrantText.Manage));
            return;
        }

        uses.Add((source, GrantText.Consume));
        PeerText.Require("the number of subscribers", 1 + wire.More.Count, ExceededLimit.Of(QueueLimits.SubscribersMax));
        for (var i = 0; i <= wire.More.Count; i++)
        {
            var subscriber = i == 0 ? wire.Subscriber : wire.More[i - 1];
            uses.Add((Subscriber.IdOf(subscriber), GrantText.Publish));
            Check(PeerText.Read(subscriber.Name), GrantText.Publish);
        }
    }

    /// <returns>Whether the operations can create a key.</returns>
    private bool Read(GroupId group, StructListReader<Wire.Operation.Reader> operations, HashSet<(QueueId Queue, string Action)> uses)
    {
        var creates = false;
        foreach (var operation in operations)
        {
            Read(group, operation, uses);
            creates |= operation.Which == Wire.Operation.Which.Put;
        }

        return creates;
    }

    /// <returns>Whether the batch can create a key or an idempotency record.</returns>
    private bool Read(GroupId group, Wire.Batch.Reader batch, HashSet<(QueueId Queue, string Action)> uses)
    {
        var sound = new Queue.Machine.BatchReader(batch);
        var creates = Read(group, sound.Operations, uses);
        foreach (var transaction in sound.Transactions)
        {
            creates |= transaction.HasKey;
        }

        if (sound.Lease is { } last)
        {
            uses.Add((new QueueId(last.Lease.Queue) { Group = group }, GrantText.Consume));
        }

        return creates;
    }

    /// <returns>The queues in other groups.</returns>
    private QueueId[] Read(GroupId group, Wire.Command.Across.Reader wire, HashSet<(QueueId Queue, string Action)> uses)
    {
        var operations = wire.Operations;
        var groups = wire.Groups;
        PeerText.Require("a transaction's number of operations", operations.Count, ExceededLimit.Of(QueueLimits.OperationsMax));
        for (var i = 0; i < operations.Count; i++)
        {
            var home = i < groups.Count ? new GroupId(groups[i]) : throw new DecodeException("an operation has no group");
            if (home != group && operations[i].Which != Wire.Operation.Which.Enqueue)
            {
                throw new WetwareException(
                    FailureReason.Invalid,
                    $"the transaction has leases or keys in groups {group} and {home}, but only messages can go to another group; "
                        + "create the queues in one group, and use the keys of that group"
                );
            }

            Read(home, operations[i], uses);
        }

        return [.. uses.Select(static use => use.Queue).Where(queue => queue.Group != group)];
    }

    private void Read(GroupId group, Wire.Operation.Reader operation, HashSet<(QueueId Queue, string Action)> uses)
    {
        if (KeyOf(operation) is { } key)
        {
            CheckKey(key.Span, operation.Which == Wire.Operation.Which.Expect ? GrantText.Read : GrantText.Write);
            if (operation.Queue != 0)
            {
                // A key operation can name a queue, as those of a queue reader do. A split of the group that chooses its queues by itself
                // then never moves that queue. Naming a queue therefore requires the right to consume it.
                uses.Add((new QueueId(operation.Queue) { Group = group }, GrantText.Consume));
            }
        }
        else
        {
            uses.Add((new QueueId(operation.Queue) { Group = group }, ActionOf(operation.Which)));
            if (operation.Which == Wire.Operation.Which.Run)
            {
                CheckRun(operation.Run);
            }
            else if (operation.Which == Wire.Operation.Which.Enqueue)
            {
                if (operation.IsDelivery)
                {
                    throw new WetwareException(FailureReason.Denied, "only the cluster itself can deliver an outbox");
                }

                CheckHeaders(operation.Enqueue.Headers.Memory);
            }
            else if (operation.Which == Wire.Operation.Which.MarkDead)
            {
                Check(PeerText.Read(operation.MarkDead.Queue), GrantText.Consume);
            }
        }
    }

    /// <summary>
    /// Verifies the sizes, checksums and headers of a run (a batch of messages in the compact encoding). Replicas would otherwise store a
    /// message that was damaged in transit.
    /// </summary>
    private static void CheckRun(Wire.Operation.Run.Reader wire)
    {
        var run = new RunReader(wire);
        PeerText.Require("a message of a run", run.LongestBytes, ExceededLimit.Of(QueueLimits.PayloadBytesMax));
        var sound = ReadOnlyMemory<byte>.Empty;
        for (int i = 0, start = 0; i < run.Count; start += run.SizeOf(i++))
        {
            if (Crc32C.Of(run.Bytes.Slice(start, run.SizeOf(i))) != run.ChecksumOf(i))
            {
                throw new WetwareException(
                    FailureReason.Invalid,
                    $"message {i} of a run does not match its checksum; nothing was published"
                );
            }

            if (run.HeadersOf(i, start) is { IsEmpty: false } headers && !headers.Span.SequenceEqual(sound.Span))
            {
                CheckHeaders(sound = headers);
            }
        }
    }

    /// <summary>
    /// Refuses malformed headers. <c>QueueMachine</c> does not read headers, so malformed ones would reach every consumer of the message.
    /// </summary>
    private static void CheckHeaders(ReadOnlyMemory<byte> headers)
    {
        if (!HeaderCodec.IsWellFormed(headers))
        {
            throw new WetwareException(FailureReason.Invalid, "the message has malformed headers");
        }
    }

    private static string ActionOf(Wire.Operation.Which operation) =>
        operation switch
        {
            Wire.Operation.Which.Enqueue
            or Wire.Operation.Which.Run
            or Wire.Operation.Which.ExpectOffset
            or Wire.Operation.Which.MarkDead => GrantText.Publish,
            Wire.Operation.Which.Ack or Wire.Operation.Which.AckRange or Wire.Operation.Which.Nack or Wire.Operation.Which.Extend =>
                GrantText.Consume,
            _ => GrantText.Manage,
        };

    /// <summary>Returns the queue of a query, by number or name, and whether the query reads messages.</summary>
    private (QueueId? Queue, string? Name, bool Reads) ReadQuery(ReadOnlyMemory<byte> query)
    {
        using var message = new ScratchReader(query);
        var wire = message.GetRoot<Wire.Query.Reader>();
        switch (wire.Which)
        {
            case Wire.Query.Which.Get:
                CheckKey(wire.Get.Span, GrantText.Read);
                break;
            case Wire.Query.Which.List when wire.List.Reserved:
                CheckKey(QueueLimits.ReservedNames, GrantText.Read);
                break;
            case Wire.Query.Which.List:
                CheckPrefix(wire.List.Prefix.Span);
                break;
            case Wire.Query.Which.Transfer:
                throw new WetwareException(FailureReason.Denied, "only the cluster itself can copy a queue");
            case Wire.Query.Which.Queues when wire.KeyPatterns.Count > 0:
                throw new WetwareException(FailureReason.Denied, "only the cluster itself can measure keys");
            case Wire.Query.Which.Changes:
                CheckPrefix(wire.Changes.Prefix.Span);
                break;
        }

        return wire.Which switch
        {
            Wire.Query.Which.Find => (null, wire.Find.ToString(), false),
            Wire.Query.Which.Stats => (new QueueId(wire.Stats), null, false),
            Wire.Query.Which.Lanes => (new QueueId(wire.Lanes.Queue), null, true),
            // A scan for no messages tells only offsets, as the counts do.
            Wire.Query.Which.Scan => (new QueueId(wire.Scan.Queue), null, wire.Scan is not { Count: 0, Index: 0 }),
            _ => (null, null, false),
        };
    }
}
