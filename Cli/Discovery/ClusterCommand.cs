using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Wetware.Client;
using Wetware.Host.Membership.Boot;
using Wetware.Membership.Boot;

namespace Wetware.Cli.Discovery;

/// <summary>
/// <c>ww cluster ls</c>: prints boot packets as they arrive. Those are the UDP packets with which nodes discover each other.
/// </summary>
internal static class ClusterCommand
{
    public static Command Create()
    {
        var discover = new Option<string>("--discover")
        {
            Description = "'lan', a multicast group, or the network whose port is used.",
            HelpName = "multiaddr",
            Arity = ArgumentArity.ZeroOrOne,
            DefaultValueFactory = _ => BootTarget.Default,
        };
        SharedOptions.RefuseBad(discover, static text => BootWatch.Parse(text));
        var (ns, identity, json) = (SharedOptions.Namespace(), SharedOptions.Identity(), SharedOptions.Json());
        var list = new Command("ls", "Print the answers of running nodes, then the packets of peers that search for each other.")
        {
            discover,
            ns,
            identity,
            json,
            new Option<bool>("--watch", "-w") { Description = "Has no effect, because this list always continues until interrupted." },
        };
        var secrets = new SecretOptions(list);
        list.SetAction(
            (parsed, cancellationToken) =>
                WatchAsync(
                    parsed.GetValue(discover)!,
                    secrets.Apply(parsed, WetwareClientOptions.Default) with
                    {
                        Namespace = parsed.GetValue(ns)!,
                        IdentityFile = parsed.GetValue(identity),
                    },
                    parsed.GetValue(json),
                    cancellationToken
                )
        );
        return new Command("cluster", "Observe the cluster from outside.") { list };
    }

    private static async Task<int> WatchAsync(string target, WetwareClientOptions asker, bool json, CancellationToken cancellationToken)
    {
        await Console.Error.WriteLineAsync(
            $"ww: watching {target}; nodes appear here if they were started with --discover",
            CancellationToken.None
        );
        var started = TimeProvider.System.GetTimestamp();
        await foreach (var sighting in BootWatch.WatchAsync(target, asker, cancellationToken).ConfigureAwait(false))
        {
            var seconds = TimeProvider.System.GetElapsedTime(started).TotalSeconds;
            Console.WriteLine(json ? Json(sighting, seconds) : Text(sighting, seconds));
        }

        return ExitCode.Success;
    }

    private static string Text(BootSighting sighting, double seconds)
    {
        var head = string.Create(CultureInfo.InvariantCulture, $"[{(int)seconds:0000} secs] Got multicast packet ({sighting.Bytes} byte)");
        if (sighting.Packet is not { } packet)
        {
            return $"{head}\n  refused:   {sighting.Fault} ({sighting.From})";
        }

        var text =
            $"{head}\n  type:      {Type(packet)}\n  namespace: {packet.Namespace}"
            + $"\n  size:      {sighting.Bytes}\n  peer:      {packet.Peer}";
        return packet.Kind == BootPacketKind.Survey
            ? string.Create(CultureInfo.InvariantCulture, $"{text}\n  distance:  {packet.Distance}")
            : text;
    }

    private static string Json(BootSighting sighting, double seconds) =>
        sighting.Packet is { } packet
            ? JsonSerializer.Serialize(
                new
                {
                    seconds,
                    type = Type(packet),
                    @namespace = packet.Namespace,
                    size = sighting.Bytes,
                    peer = packet.Peer.ToString(),
                    distance = packet.Kind == BootPacketKind.Survey ? packet.Distance : (byte?)null,
                }
            )
            : JsonSerializer.Serialize(
                new
                {
                    seconds,
                    refused = sighting.Fault.ToString(),
                    size = sighting.Bytes,
                    from = sighting.From.ToString(),
                }
            );

    private static string Type(BootPacket packet) =>
        packet.Kind switch
        {
            BootPacketKind.Request => "request",
            BootPacketKind.Survey => "survey",
            _ => "response",
        };
}
