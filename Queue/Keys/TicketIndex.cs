using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>
/// The tickets (waiting places) of contended locks in the order of their fencing tokens, so that a waiter finds its predecessors without
/// listing all. It is a cache of one replica, which queries update from the change log. The key of a ticket ends with 32 hex digits. Its
/// value starts with its token, where 0 stands for the key's revision.
/// </summary>
internal sealed class TicketIndex(KeyTable keys)
{
    private const int IdBytes = 32;

    /// <summary>
    /// The maximum size of a ticket's value. A key with a larger value is not treated as a ticket, because many such keys would not fit
    /// into an answer.
    /// </summary>
    private const int ValueBytesMax = 2 << 10;

    /// <summary>The number of tickets at which a lock's order is cached. A lock with fewer is read again for each query.</summary>
    private const int CachedMin = 8;

    /// <summary>
    /// The maximum number of cached tickets of all locks, at about 200 bytes each. A lock with more tickets is not indexed, and its waiters
    /// get an ordinary listing of its keys.
    /// </summary>
    private const int TicketsMax = 32 << 10;

    private static readonly SearchValues<byte> s_idDigits = SearchValues.Create("0123456789abcdef"u8);

    private readonly LruCache<string, Order> _locks = new(TicketsMax);

    // The arguments and result of the last TokenAt call. They are cached because, after a change, all waiters of a semaphore make the same
    // call.
    private (byte[]? Prefix, int Place, ulong Revision, ulong? Token) _asked;

    /// <summary>
    /// The token of the ticket at a position in the lock's order, counted from 1; <c>ulong.MaxValue</c> if there are fewer tickets. Null if
    /// a ticket is malformed, or the lock has too many tickets to index.
    /// </summary>
    public ulong? TokenAt(ReadOnlySpan<byte> prefix, int place)
    {
        if (_asked.Revision != keys.Revision || _asked.Place != place || !prefix.SequenceEqual(_asked.Prefix))
        {
            ulong? token =
                OrderOf(prefix) is not { IsValid: true } order ? null
                : order.Tickets.Count < place ? ulong.MaxValue
                : order.Tickets.ElementAt(place - 1).Token;
            _asked = (prefix.ToArray(), place, keys.Revision, token);
        }

        return _asked.Token;
    }

    /// <summary>
    /// The keys of the ticket with <c>token</c> and of its nearest predecessors, at most <c>ahead</c> + 1 keys in all. Null if a ticket is
    /// malformed, or the lock has too many tickets to index.
    /// </summary>
    public List<byte[]>? Find(ReadOnlySpan<byte> prefix, ulong token, int ahead, ulong clock)
    {
        if (OrderOf(prefix) is not { IsValid: true } order)
        {
            return null;
        }

        var found = new List<byte[]>();
        foreach (var (_, id) in order.Tickets.GetViewBetween((0, 0), (token, UInt128.MaxValue)).Reverse())
        {
            var key = new byte[prefix.Length + IdBytes];
            prefix.CopyTo(key);
            Invariant.Check(id.TryFormat(key.AsSpan(prefix.Length), out _, "x32", CultureInfo.InvariantCulture));
            if (keys.Find(key, clock).Exists)
            {
                found.Add(key);
            }

            if (found.Count > ahead)
            {
                break;
            }
        }

        return found;
    }

    private Order? OrderOf(ReadOnlySpan<byte> prefix)
    {
        var name = Encoding.Latin1.GetString(prefix);
        var isCached = _locks.TryGet(name, out var order);
        if (order is { IsValid: true } && order.Revision >= keys.Changes.Forgotten && keys.Revision - order.Revision < TicketsMax)
        {
            Update(order, prefix);
        }
        else
        {
            order = Read(prefix);
        }

        order?.Revision = keys.Revision;
        if (order is not null && (isCached || order.Tickets.Count >= CachedMin))
        {
            _locks.Set(name, order, order.Tickets.Count + CachedMin);
        }

        return order;
    }

    private Order? Read(ReadOnlySpan<byte> prefix)
    {
        var (order, passed) = (new Order(), 0);
        for (var entry = keys.From(prefix); entry.Exists && entry.Key.StartsWith(prefix); entry = keys.Next())
        {
            if (++passed > TicketsMax || entry.Record.ValueLength > ValueBytesMax)
            {
                return null;
            }

            if (IdOf(entry.Key, prefix) is { } id)
            {
                order.Add(id, keys.ValueOf(entry), entry.Revision);
            }
        }

        return order;
    }

    private void Update(Order order, ReadOnlySpan<byte> prefix)
    {
        var log = keys.Changes;
        for (var index = log.Find(order.Revision + 1); log.At(index) is { } change; index++)
        {
            if (IdOf(log.Read(change.Key), prefix) is not { } id)
            {
                continue;
            }

            order.Remove(id);
            if (!change.IsDeleted)
            {
                order.Add(id, log.Read(change.Value), change.Revision);
            }
        }
    }

    private static UInt128? IdOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> prefix) =>
        key.Length == prefix.Length + IdBytes && key.StartsWith(prefix) && !key[prefix.Length..].ContainsAnyExcept(s_idDigits)
            ? UInt128.Parse(key[prefix.Length..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
            : null;

    private sealed class Order
    {
        private readonly Dictionary<UInt128, ulong> _tokens = [];

        public SortedSet<(ulong Token, UInt128 Id)> Tickets { get; } = [];

        public ulong Revision { get; set; }

        public bool IsValid { get; private set; } = true;

        public void Add(UInt128 id, ReadOnlySpan<byte> value, ulong revision)
        {
            IsValid &=
                Utf8Parser.TryParse(value, out ulong token, out var length)
                && value[length..].StartsWith((byte)' ')
                && value.Length <= ValueBytesMax;
            _tokens[id] = token == 0 ? revision : token;
            Tickets.Add((_tokens[id], id));
        }

        public void Remove(UInt128 id)
        {
            if (_tokens.Remove(id, out var token))
            {
                Tickets.Remove((token, id));
            }
        }
    }
}
