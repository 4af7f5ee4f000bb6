using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Channels;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Registry;

/// <summary>
/// This node's part of the service registry: the service locations that providers have registered here. Safe for concurrent use.
/// </summary>
internal sealed class ProviderHub
{
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly ProviderTable<ListedLocation> _table = new(Limits.ProvidersMax);
    private readonly SharedQuota _bytes = new(ExceededLimit.Of(Limits.ProvidersBytesMax), "bytes of providers");

    public ProviderHub(TimeProvider time)
    {
        _time = time;
        _started = time.GetTimestamp();
    }

    /// <summary>The number of entries, including expired ones that have not been removed.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _table.Count;
            }
        }
    }

    private long Now => (long)_time.GetElapsedTime(_started).TotalMilliseconds;

    /// <exception cref="RpcException">The name is not valid.</exception>
    public static void Check(string service)
    {
        if (Encoding.UTF8.GetByteCount(service) is 0 or > Limits.ServiceBytesMax || service.Any(char.IsControl))
        {
            throw new WetwareException(
                FailureReason.TooLarge,
                $"the name of a service has 1 to {Limits.ServiceBytesMax} bytes and no control characters"
            )
            {
                Limit = ExceededLimit.Of(Limits.ServiceBytesMax),
            };
        }
    }

    /// <summary>Registers the location of a service.</summary>
    /// <returns>The id of the new entry.</returns>
    /// <exception cref="RpcException">The location is malformed or too large, or the node lists too many.</exception>
    public ulong Add(Location.Reader wire, uint ttl, PeerId account)
    {
        // Copy the location first: copying enforces the size limit before anything is decoded.
        var location = new ListedLocation(HeldValue.From(wire.Raw, ExceededLimit.Of(Limits.LocationBytesMax), "a location"), account);
        try
        {
            var service = Read(wire);
            Check(service);
            lock (_lock)
            {
                var now = Now;
                if (!_bytes.TryTake(account, Charge(location)))
                {
                    _table.Expire(now);
                    DropExpired();
                    _bytes.Take(account, Charge(location));
                }

                Invariant.Check(_table.TryAdd(service, location, Until(ttl, now), now, out var id));
                return id;
            }
        }
        catch
        {
            location.Release();
            throw;
        }
    }

    /// <exception cref="RpcException">The entry has expired.</exception>
    public void Renew(ulong id, uint ttl)
    {
        lock (_lock)
        {
            var now = Now;
            var isRenewed = _table.TryRenew(id, Until(ttl, now), now);
            DropExpired();
            if (!isRenewed)
            {
                throw new WetwareException(FailureReason.Closed, "the registration has expired");
            }
        }
    }

    public void Remove(ulong id)
    {
        lock (_lock)
        {
            if (_table.TryRemove(id, out var location))
            {
                Drop(location);
            }

            Invariant.Check((_table.Count > 0) == (_bytes.Total > 0));
        }
    }

    /// <summary>The entries of a service. The caller must release each.</summary>
    public ListedLocation[] List(string service)
    {
        Check(service);
        lock (_lock)
        {
            var found = _table.List(service, Now);
            DropExpired();
            Invariant.Check(found.Length <= _table.Count);
            foreach (var location in found)
            {
                location.AddRef();
            }

            return found;
        }
    }

    /// <summary>Reads the location once, to reject a malformed one. Returns the service's name.</summary>
    private static string Read(Location.Reader wire)
    {
        var location = ServiceLocation.Read(wire);
        location.Capability?.Dispose();
        return location.Service;
    }

    /// <summary>The bytes that a location is charged. The minimum charge makes the byte limit also enforce the limit on entries.</summary>
    private static long Charge(ListedLocation location) => Math.Max(location.Bytes, Limits.ProvidersBytesMax / Limits.ProvidersMax);

    private static long Until(uint ttl, long now) => ttl == 0 ? ProviderTable<ListedLocation>.Never : now + ttl;

    private void DropExpired()
    {
        while (_table.Expired.TryDequeue(out var location))
        {
            Drop(location);
        }
    }

    private void Drop(ListedLocation location)
    {
        _bytes.Return(location.Account, Charge(location));
        location.Release();
    }
}
