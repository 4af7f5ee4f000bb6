using System.CommandLine;
using System.Net;
using Wetware.Cli.Parsing;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Host;
using Wetware.Host.Access;

namespace Wetware.Cli.Http;

/// <summary>The options of a node's HTTP port. Reading them loads no part of the web server.</summary>
internal sealed class HttpOptions
{
    private const ushort DefaultPort = 8823;

    private readonly Option<string?> _url = new("--http")
    {
        Description =
            "Serve the API /v1, the dashboard, /healthz, /readyz and /metrics there, such as http://127.0.0.1:8823. With :8823 alone, "
            + "other machines can connect only if they can reach --listen too. Port 0 takes a free one.",
        HelpName = "url",
    };
    private readonly Option<bool> _login = new("--http-login")
    {
        Description =
            "Refuse to start if the cluster is open. A closed one always asks for a token ('ww auth token'), except for the probes.",
    };
    private readonly Option<bool> _trusted = new("--http-trusted-network")
    {
        Description =
            "Accept tokens from other machines without HTTPS, because a TLS proxy or a protected network is in front of the port.",
    };
    private readonly Option<bool> _anonymous = new("--http-anonymous-dashboard")
    {
        Description =
            "In a closed cluster, give all rights in the dashboard to everybody who reaches its loopback address, also by a proxy.",
    };

    private readonly ListOption _hosts = new("--http-host")
    {
        Description = "A DNS name under which requests without a token are served, besides localhost. Repeat for several.",
        HelpName = "name",
    };
    private readonly Option<string?> _certificate = new("--http-certificate")
    {
        Description = "PEM file with the certificate chain for an https:// address.",
        HelpName = "file",
    };
    private readonly Option<string?> _key = new("--http-key")
    {
        Description = "PEM file with the private key, if it is not in the file of --http-certificate.",
        HelpName = "file",
    };

    /// <summary>Adds the options to a command.</summary>
    public HttpOptions(Command command)
    {
        SharedOptions.RefuseBad(_url, static text => Parse(text, IPAddress.Loopback));
        foreach (var option in All)
        {
            command.Add(option);
        }
    }

    public IEnumerable<Option> All => [_url, _login, _trusted, _anonymous, _hosts, _certificate, _key];

    /// <summary>Reads the options; null if the node serves no HTTP.</summary>
    /// <exception cref="WetwareOptionsException">
    /// The options contradict each other, or would give unauthenticated clients on other hosts access to the cluster.
    /// </exception>
    public HttpSettings? Read(ParseResult parsed, WetwareOptions node)
    {
        if (parsed.GetValue(_url) is not { } url)
        {
            if (All.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false, Tokens: not [{ Value: "false" }] }) is { } idle)
            {
                Console.Error.WriteLine($"ww: {idle.Name} has no effect without --http");
            }

            return null;
        }

        var isPublic = node.Listen.Any(static text =>
            Endpoints.ToEndPoint(Endpoints.ParseListen(text)) is IPEndPoint { Address: var address } && !IPAddress.IsLoopback(address)
        );
        var (endPoint, isSecure) = Parse(url, isPublic ? IPAddress.Any : IPAddress.Loopback);
        var (isClosed, isLocal) = (!new AccessMode(node).IsOpen, IPAddress.IsLoopback(endPoint.Address));
        var (login, certificate) = (parsed.GetValue(_login), parsed.GetValue(_certificate));
        Require(isSecure == (certificate is not null), "an https:// address in --http and --http-certificate need each other");
        Require(certificate is not null || parsed.GetValue(_key) is null, "--http-key needs --http-certificate");
        Require(isClosed || !login, "--http-login needs a closed cluster, because an open one accepts every key");
        Require(
            isClosed || isLocal || node.Open,
            $"every machine that can reach {url} could read and change this cluster. Close it with a secret, without --insecure, "
                + "or use --open if the network itself is protected"
        );
        var isAnonymous = parsed.GetValue(_anonymous);
        Require(
            !isAnonymous || !isClosed || (isLocal && !login),
            "--http-anonymous-dashboard needs a loopback address in --http, and no --http-login"
        );
        return new HttpSettings(endPoint, isClosed, parsed.GetValue(_hosts) ?? [], certificate, parsed.GetValue(_key))
        {
            HasAnonymousDashboard = isAnonymous,
            HasTrustedNetwork = parsed.GetValue(_trusted),
        };
    }

    private static (IPEndPoint EndPoint, bool IsSecure) Parse(string text, IPAddress noHost) =>
        AddressText.TrySplit(text.Trim(), out var host, out var port) && (host is "" ? noHost : AddressText.IpOf(host)) is { } bare
            ? (new IPEndPoint(bare, port ?? DefaultPort), false)
        : Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "" }
        && IPAddress.TryParse(url.Host == "localhost" ? "127.0.0.1" : url.Host, out var address)
            ? (new IPEndPoint(address, url.Port), url.Scheme == "https")
        : throw new WetwareOptionsException($"'{text}' must be an IP address and a port, such as http://127.0.0.1:8823 or :8823");

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new WetwareOptionsException(otherwise);
        }
    }
}
