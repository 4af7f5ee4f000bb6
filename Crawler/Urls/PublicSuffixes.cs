using Wetware.Crawler.Tables;

namespace Wetware.Crawler.Urls;

/// <summary>
/// The ICANN section of the Public Suffix List. The private section is left out, because the sites under one of its suffixes, such as
/// github.io, share servers.
/// </summary>
internal static class PublicSuffixes
{
    private static HashSet<string> Rules => field ??= Table.Rows("suffixes").SelectMany(row => row).ToHashSet(StringComparer.Ordinal);

    /// <summary>The registrable domain of a host, such as "example.co.uk". An address or a public suffix is returned unchanged.</summary>
    public static string DomainOf(string host)
    {
        if (System.Net.IPAddress.IsValid(host))
        {
            return host;
        }

        var (domain, suffix) = (host, host);
        while (suffix.Split('.', 2) is [_, var parent] && !Rules.Contains(suffix))
        {
            if (Rules.Contains("*." + parent))
            {
                return Rules.Contains("!" + suffix) ? suffix : domain;
            }

            (domain, suffix) = (suffix, parent);
        }

        return domain;
    }
}
