using System.Text;

namespace Wetware.Protocol.Crawls;

/// <summary>A request header for one site. Its value is a secret: it is in no log, status or archive.</summary>
/// <param name="Site">
/// An origin such as "https://example.org:8443". An http origin without a port also covers https. The header is not sent after a redirect
/// to another site.
/// </param>
/// <param name="Name">The name of the header.</param>
/// <param name="Value">Its value.</param>
public sealed record SiteHeader(string Site, string Name, string Value)
{
    /// <summary>The header of basic authentication (RFC 7617), in UTF-8.</summary>
    public static SiteHeader Basic(string site, string user, string password) =>
        new(site, "Authorization", "Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));

    /// <summary>The header of a bearer token (RFC 6750).</summary>
    public static SiteHeader Bearer(string site, string token) => new(site, "Authorization", "Bearer " + token);

    /// <summary>The name and the site, without the value.</summary>
    public override string ToString() => $"{Name} for {Site}";
}
