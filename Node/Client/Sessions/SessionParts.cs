using Wetware.Client.Net;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>The services in the wire form of a session, by their names.</summary>
internal static class SessionParts
{
    private static readonly Part[] s_parts =
    [
        new(ServiceNames.View, static held => held.View.Capability, static wire => wire.SetView(default)),
        new(ServiceNames.Queues, static held => held.Queue.Capability, static wire => wire.SetQueue(default)),
        new(ServiceNames.Crawls, static held => held.Crawler.Capability, static wire => wire.SetCrawler(default)),
        new(ServiceNames.MemberAdmin, static held => held.Members.Capability, static wire => wire.SetMembers(default)),
        new(ServiceNames.Processes, static held => held.Executor.Capability, static wire => wire.SetExecutor(default)),
        new(ServiceNames.PubSub, static held => held.PubSub.Capability, static wire => wire.SetPubSub(default)),
        new(ServiceNames.Anchors, static held => held.Anchor.Capability, static wire => wire.SetAnchor(default)),
        new(ServiceNames.Channels, static held => held.Channels.Capability, static wire => wire.SetChannels(default)),
        new(ServiceNames.Registry, static held => held.Registry.Capability, static wire => wire.SetRegistry(default)),
        new(ServiceNames.Names, static held => held.Names.Capability, static wire => wire.SetNames(default)),
        new(ServiceNames.Blobs, static held => held.Blobs.Capability, static wire => wire.SetBlobs(default)),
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

    /// <summary>Removes all services from a session except those to keep.</summary>
    /// <param name="wire">The session in a message.</param>
    /// <param name="isKept">Told the name of a service.</param>
    public static void Keep(Session.Builder wire, Func<string, bool> isKept)
    {
        foreach (var part in s_parts)
        {
            if (!isKept(part.Service))
            {
                part.Drop(wire);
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

    private sealed record Part(string Service, Func<Session.Reader, Capability?> Get, Action<Session.Builder> Drop);
}
