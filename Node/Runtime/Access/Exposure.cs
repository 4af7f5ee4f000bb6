using System.Net;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Access;

/// <summary>Detects a node that other hosts can reach without any access control.</summary>
internal static class Exposure
{
    /// <summary>
    /// The address at which a node without access control is exposed: its first address that other hosts can reach. If there is none but
    /// the <c>Open</c> option is set, its first listen address. Otherwise null.
    /// </summary>
    public static string? Find(RuntimeOptions options) => FindPublic(options) ?? (options.Open ? options.Listen[0] : null);

    /// <summary>Throws if other hosts can reach the node without any access control, unless the options allow it.</summary>
    /// <exception cref="WetwareOptionsException">The node is exposed. The message names the options that restrict or allow the
    /// access.</exception>
    public static void Check(RuntimeOptions options)
    {
        if (!options.Open && FindPublic(options) is { } address)
        {
            throw new WetwareOptionsException(
                $"every machine that can reach {address} could join this cluster. Restrict the access with --authority ('ww auth init' "
                    + "creates one) or --allow, or use --open if the network itself is protected (options Authority, Allow, Open)"
            )
            {
                Options = [nameof(RuntimeOptions.Listen)],
            };
        }
    }

    /// <summary>Returns the warning text for an address that <see cref="FindPublic"/> has returned.</summary>
    public static string Describe(string address) => $"this cluster is open: every machine that can reach {address} can join it";

    /// <summary>The first address at which other hosts can reach a node without access control; null if there is none.</summary>
    public static string? FindPublic(RuntimeOptions options) =>
        options.Authority is null && options.Allow.Count == 0 && ReferenceEquals(options.SessionPolicy, SessionPolicies.AllowAll)
            ? options.Listen.FirstOrDefault(static text =>
                Endpoints.ToEndPoint(Endpoints.ParseListen(text)) is IPEndPoint { Address: var address } && !IPAddress.IsLoopback(address)
            ) ?? options.Advertise.FirstOrDefault(IsBehindOtherHost)
            : null;

    /// <summary>
    /// Whether an advertised address uses a relay on another host. Such a relay exposes even a node that listens only on loopback.
    /// </summary>
    private static bool IsBehindOtherHost(string advertised) =>
        Endpoints.ParseAdvertised(advertised).TrySplitCircuit(out var relay)
        && !(Endpoints.ToEndPoint(relay) is IPEndPoint { Address: var address } && IPAddress.IsLoopback(address));
}
