using System.Net;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;

namespace Wetware.Host.Access;

/// <summary>How a node keeps strangers out, by its options and the variables of the secret. Immutable.</summary>
/// <remarks>
/// A node is closed by a given secret, an authority or an allow list. Without any, a node on loopback is closed by its user's automatic
/// secret, and a node on a network does not start. <c>Open</c> admits everybody, but the node still presents its secret's certificate, so
/// that its peers can close one after another.
/// </remarks>
internal sealed class AccessMode
{
    private readonly bool _isConfirmedOpen;

    /// <exception cref="WetwareOptionsException">The secret is invalid, or contradicts another option.</exception>
    public AccessMode(RuntimeOptions options)
    {
        _isConfirmedOpen = options.Open;
        GivenSecret = options is { IsIsolated: true, Secret: null, SecretFile: null }
            ? null
            : SecretFiles.FindGiven(options.Secret, options.SecretFile);
        if (GivenSecret is not null && options.Insecure)
        {
            throw Contradiction($"Insecure does not verify keys, so it cannot be combined with {GivenSecret}", nameof(options.Insecure));
        }

        if (GivenSecret is not null && options.Authority is not null)
        {
            throw Contradiction($"Authority cannot be combined with {GivenSecret}, which is an authority too", nameof(options.Authority));
        }

        NetworkAddress = options.Listen.FirstOrDefault(IsOnNetwork) ?? options.Advertise.FirstOrDefault(IsBehindOtherHost);
        var hasOption = GivenSecret is not null || options.Authority is not null || options.Allow.Count > 0;
        HasAutomaticSecret = !hasOption && NetworkAddress is null && !options.Insecure && !options.IsIsolated;
        IsClosedByOption = hasOption && !options.Open;
        IsOpen = options.Open || !(hasOption || HasAutomaticSecret);
        if (IsOpen && options is { IsIsolated: true, PolicyFile: not null })
        {
            // Only a test's node is open without an option that says so.
            throw Contradiction("PolicyFile needs Secret, Authority or Allow in a test cluster", nameof(options.PolicyFile));
        }
    }

    /// <summary>The secret of the options or of the variables; null for none.</summary>
    public ClusterSecret? GivenSecret { get; }

    /// <summary>Whether the node uses its user's automatic secret, which all of that user's clusters on this host share.</summary>
    public bool HasAutomaticSecret { get; }

    public bool HasSecret => GivenSecret is not null || HasAutomaticSecret;

    /// <summary>Whether every peer that can connect belongs to the cluster.</summary>
    public bool IsOpen { get; }

    /// <summary>Whether each admitted peer has proved a secret, an authority or a listed key that was chosen for this cluster.</summary>
    public bool IsClosedByOption { get; }

    /// <summary>The first address at which other hosts can reach the node; null if there is none.</summary>
    public string? NetworkAddress { get; }

    /// <summary>The address at which every other host can join; null if there is none.</summary>
    public string? Exposure => IsOpen ? NetworkAddress : null;

    /// <summary>The warning for an address at which the node admits everybody.</summary>
    public static string Describe(string address) => $"this cluster is open: every machine that can reach {address} can join it";

    /// <summary>Refuses a node that other hosts can reach without any access control, unless <c>Open</c> confirms that.</summary>
    /// <exception cref="WetwareOptionsException">The node is exposed. The message says how to close it.</exception>
    public void RequireProtection()
    {
        if (Exposure is { } address && !_isConfirmedOpen)
        {
            throw Contradiction(
                $"every machine that can reach {address} could join this cluster. Make a secret with 'ww auth secret ww.secret', and give "
                    + $"it to each node and client with 'export {SecretFiles.FileVariable}=$PWD/ww.secret' (option SecretFile or Secret). "
                    + "--authority and --allow close it too, and --open admits everybody (options Authority, Allow, Open)",
                nameof(RuntimeOptions.Listen)
            );
        }
    }

    /// <summary>Returns the node's secret, and creates the automatic one if need be; null if it has none.</summary>
    /// <exception cref="WetwareOptionsException">The automatic secret cannot be used.</exception>
    public ClusterSecret? LoadSecret(string dataFolder) => HasAutomaticSecret ? SecretFiles.FindOrCreateOwn(dataFolder) : GivenSecret;

    private static WetwareOptionsException Contradiction(string message, string option) => new(message) { Options = [option] };

    private static bool IsOnNetwork(string listen) =>
        Endpoints.ToEndPoint(Endpoints.ParseListen(listen)) is IPEndPoint { Address: var address } && !IPAddress.IsLoopback(address);

    /// <summary>
    /// Whether an advertised address uses a relay on another host. Such a relay exposes even a node that listens only on loopback.
    /// </summary>
    private static bool IsBehindOtherHost(string advertised) =>
        Endpoints.ParseAdvertised(advertised).TrySplitCircuit(out var relay)
        && !(Endpoints.ToEndPoint(relay) is IPEndPoint { Address: var address } && IPAddress.IsLoopback(address));
}
