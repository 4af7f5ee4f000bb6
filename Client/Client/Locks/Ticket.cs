using System.Buffers;
using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The place of a holder or waiter in the order of a lock: the key <c>locks/NAME/ID</c>, with a time to live. The revision that created the
/// key is its place and its fencing token. The value is <c>TOKEN PERMITS MILLISECONDS OWNER</c>, where a token of 0 stands for the current
/// revision of the key. A new ticket has 0, because its revision is not known before the commit. Clients of all releases share this format.
/// </summary>
/// <remarks>
/// Invariant: a ticket that is gone never returns, because each renewal is conditional on the key's last revision, and so fails if the key
/// is gone. So the number of tickets ahead of a given ticket can only fall, and a ticket that holds the lock keeps it for as long as the
/// ticket exists.
/// </remarks>
/// <param name="Lease">The public view of the ticket.</param>
/// <param name="Permits">The most concurrent holders that this ticket allows, including itself.</param>
/// <param name="Revision">The revision of its last known change; 0 before it is stored.</param>
internal sealed record Ticket(LockLease Lease, int Permits, ulong Revision)
{
    public const int IdLength = 32;
    private static readonly SearchValues<char> s_idDigits = SearchValues.Create("0123456789abcdef");

    public ulong Token => Lease.FencingToken;

    public string Key => KeyOf(Lease.Name, Lease.Id);

    /// <summary>A transaction condition that is true if the ticket exists, and has not been renewed since <see cref="Revision"/>.</summary>
    public QueueOperation Condition => QueueOperation.Expect(KeyNames.Encode(Key), Revision).In(Lease.Group);

    /// <summary>
    /// The command that creates or renews the ticket. Clients never batch a conditional creation with other commands, so no two tickets get
    /// the same token.
    /// </summary>
    public QueueCommand Write
    {
        get
        {
            var milliseconds = MillisecondsOf(Lease.TimeToLive);
            var value = new ArrayBufferWriter<byte>();
            WriteValue(value, Token, Permits, milliseconds, Lease.Owner);
            var put = QueueOperation.Put(KeyNames.Encode(Key), value.WrittenMemory, milliseconds);
            return QueueCommand.Transact(Condition, put.In(Lease.Group));
        }
    }

    public static Ticket New(GroupId group, string name, string id, LockOptions options) =>
        new(new(name, id, 0, options.Owner, options.TimeToLive, group), options.Permits, 0);

    /// <summary>The prefix of a lock's keys. The keys of a lock named "NAME/more" have this prefix too.</summary>
    /// <exception cref="WetwareException">The name is too long.</exception>
    public static string PrefixOf(string name) => $"locks/{RequireName(name)}/";

    /// <exception cref="WetwareException">The name is too long.</exception>
    public static string RequireName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        PeerText.Require("the name of a lock", Encoding.UTF8.GetByteCount(name), ExceededLimit.Of(LockLimits.NameBytesMax));
        return name;
    }

    /// <exception cref="WetwareException">The name is too long, or the id is malformed.</exception>
    public static string KeyOf(string name, string id) => PrefixOf(name) + RequireId(id);

    /// <summary>
    /// Encodes a ticket's key into a pooled buffer, which the caller must return to the pool. The name must already be validated.
    /// </summary>
    /// <exception cref="WetwareException">The id is malformed.</exception>
    public static PooledBuffer EncodeKey(string name, string id)
    {
        var key = PooledBuffer.Rent();
        key.Append("locks/"u8);
        Encoding.UTF8.GetBytes(name, key);
        key.Append("/"u8);
        Encoding.UTF8.GetBytes(RequireId(id), key);
        return key;
    }

    public static ulong MillisecondsOf(TimeSpan timeToLive) => (ulong)Math.Ceiling(timeToLive.TotalMilliseconds);

    public static void WriteValue(IBufferWriter<byte> value, ulong token, int permits, ulong milliseconds, string owner)
    {
        const int DigitsMax = 20;
        foreach (var number in (ReadOnlySpan<ulong>)[token, (ulong)permits, milliseconds])
        {
            _ = number.TryFormat(value.GetSpan(DigitsMax), out var length, provider: CultureInfo.InvariantCulture);
            value.Advance(length);
            value.Write(" "u8);
        }

        Encoding.UTF8.GetBytes(owner, value);
    }

    /// <summary>Returns null if a key with the prefix of the lock is not one of its tickets.</summary>
    /// <exception cref="WetwareException">The value is malformed. To ignore the ticket could allow a second holder.</exception>
    public static Ticket? Decode(GroupId group, string name, string key, ReadOnlySpan<byte> value, ulong revision)
    {
        var id = key[PrefixOf(name).Length..];
        return !IsId(id) ? null
            : Encoding.UTF8.GetString(value).Split(' ', 4) is [var first, var second, var third, var owner]
            && ulong.TryParse(first, CultureInfo.InvariantCulture, out var token)
            && int.TryParse(second, CultureInfo.InvariantCulture, out var permits)
            && uint.TryParse(third, CultureInfo.InvariantCulture, out var milliseconds)
            && permits > 0
            && milliseconds > 0
                ? new Ticket(new(name, id, token, owner, TimeSpan.FromMilliseconds(milliseconds), group), permits, 0).At(revision)
            : throw new WetwareException(FailureReason.Invalid, $"key '{key}' is not valid for lock '{name}'; delete it");
    }

    /// <summary>The tickets that hold the lock, the oldest first. Their number is at most the smallest permit count among them.</summary>
    public static List<Ticket> HoldersOf(IEnumerable<Ticket> tickets)
    {
        var (holders, permits) = (new List<Ticket>(), int.MaxValue);
        foreach (var ticket in tickets.OrderBy(static ticket => ticket.Token))
        {
            permits = Math.Min(permits, ticket.Permits);
            if (holders.Count >= permits)
            {
                break;
            }

            holders.Add(ticket);
        }

        return holders;
    }

    /// <summary>The ticket after a <see cref="Write"/> with this revision.</summary>
    public Ticket At(ulong revision) =>
        this with
        {
            Lease = Token == 0 ? Lease with { FencingToken = revision } : Lease,
            Revision = revision,
        };

    private static bool IsId(ReadOnlySpan<char> id) => id.Length == IdLength && !id.ContainsAnyExcept(s_idDigits);

    private static string RequireId(string id) =>
        IsId(id)
            ? id
            : throw new WetwareException(FailureReason.Invalid, $"the id of a lock's lease must be {IdLength} lower-case hex digits");
}
