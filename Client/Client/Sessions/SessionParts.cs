using Wetware.Client.Net;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>The services in the wire form of a session, by their names.</summary>
internal static class SessionParts
{
    private static readonly Part[] s_parts =
    [
        new(ServiceNames.View, static held => held.View.Capability, static (wire, one) => wire.SetView(new(one))),
        new(ServiceNames.Queues, static held => held.Queue.Capability, static (wire, one) => wire.SetQueue(new(one))),
        new(ServiceNames.Crawls, static held => held.Crawler.Capability, static (wire, one) => wire.SetCrawler(new(one))),
        new(ServiceNames.MemberAdmin, static held => held.Members.Capability, static (wire, one) => wire.SetMembers(new(one))),
        new(ServiceNames.Processes, static held => held.Executor.Capability, static (wire, one) => wire.SetExecutor(new(one))),
        new(ServiceNames.PubSub, static held => held.PubSub.Capability, static (wire, one) => wire.SetPubSub(new(one))),
        new(ServiceNames.Anchors, static held => held.Anchor.Capability, static (wire, one) => wire.SetAnchor(new(one))),
        new(ServiceNames.Channels, static held => held.Channels.Capability, static (wire, one) => wire.SetChannels(new(one))),
        new(ServiceNames.Registry, static held => held.Registry.Capability, static (wire, one) => wire.SetRegistry(new(one))),
        new(ServiceNames.Names, static held => held.Names.Capability, static (wire, one) => wire.SetNames(new(one))),
        new(ServiceNames.Blobs, static held => held.Blobs.Capability, static (wire, one) => wire.SetBlobs(new(one))),
        new(ServiceNames.Machines, static held => held.Machines.Capability, static (wire, one) => wire.SetMachines(new(one))),
        new(ServiceNames.Http, static held => held.Http.Capability, static (wire, one) => wire.SetHttp(new(one))),
        new(ServiceNames.Detach, static held => held.Programs.Capability, static (wire, one) => wire.SetPrograms(new(one))),
    ];

    /// <summary>The names of the services in a session. Those of the application come last.</summary>
    public static IReadOnlyList<string> Names(Session.Reader held)
    {
        var names = new List<string>();
        foreach (var part in s_parts)
        {
            if (part.Get(held) is { IsNull: false })
            {
                names.Add(part.Service);
            }
        }

        foreach (var extra in held.Extra)
        {
            names.Add(extra.Name.ToString());
        }

        return names;
    }

    /// <summary>Returns a built-in service; the null capability if it is not granted.</summary>
    public static Capability? Find(Session.Reader held, string service) => s_parts.First(part => part.Service == service).Get(held);

    /// <summary>Sets a built-in service. The message takes a reference of its own.</summary>
    public static void Set(Session.Builder wire, string service, Capability capability) =>
        s_parts.First(part => part.Service == service).Set(wire, capability);

    /// <summary>Sets each built-in service.</summary>
    /// <param name="wire">The session in a message.</param>
    /// <param name="create">Creates a service from its name. The message takes the reference over.</param>
    public static void Fill(Session.Builder wire, Func<string, Capability> create)
    {
        foreach (var part in s_parts)
        {
            using var capability = create(part.Service);
            part.Set(wire, capability);
        }
    }

    /// <summary>Removes all services from a session except those to keep.</summary>
    /// <param name="wire">The session in a message.</param>
    /// <param name="isKept">Returns whether to keep the service with the given name.</param>
    public static void Keep(Session.Builder wire, Func<string, bool> isKept)
    {
        foreach (var part in s_parts)
        {
            if (!isKept(part.Service))
            {
                using var none = Capability.Null();
                part.Set(wire, none);
            }
        }

        using var all = HeldSession.From(wire.AsReader());
        var granted = new List<Session.Extra.Reader>();
        foreach (var extra in all.Wire.Extra)
        {
            if (isKept(extra.Name.ToString()))
            {
                granted.Add(extra);
            }
        }

        var kept = wire.InitExtra(granted.Count);
        for (var i = 0; i < granted.Count; i++)
        {
            kept[i].Raw.CopyFrom(granted[i].Raw);
        }
    }

    private sealed record Part(string Service, Func<Session.Reader, Capability?> Get, Action<Session.Builder, Capability> Set);
}
