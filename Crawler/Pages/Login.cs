using System.Text.RegularExpressions;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>
/// Recognizes sign-out links and sign-in pages. A whole part of a URL or a whole label must match, so that /catalog-outlet and "How to log
/// out safely" count as ordinary pages.
/// </summary>
internal static partial class Login
{
    /// <summary>A page with a password field and more links than this is not a sign-in page, unless its title says so.</summary>
    private const int SignInLinksMax = 10;
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;
    private const string Start = "[/?&=;.:]((do|wp|my|users?|customer|account|member|auth|session|sso|saml|oidc|admin)?[-_]?)";
    private const string End = "([-_]?(user|all|now|page|form|action|servlet|confirm))?([/?&=;.]|$)";
    private const string Out =
        @"((log|sign)[-_ ]?(me[-_ ]?)?(out|off)|end[-_ ]?session|abmelden|ausloggen|d[eé]connexion|(se[-_ ])?d[eé]connecter|cerrar[-_ ]?sesi[oó]n|uitloggen|logga[-_ ]ut|wyloguj|выйти|ログアウト|退出登录|로그아웃)";
    private const string In = "((log|sign)[-_ ]?(in|on)|anmelden|connexion|inloggen|iniciar[-_ ]?sesi[oó]n)";

    [GeneratedRegex(Start + "(" + Out + "|sessions?/destroy)" + End, Options, Timeout.Infinite)]
    private static partial Regex SignOutUrl { get; }

    [GeneratedRegex(
        @"^\W{0,4}" + Out + @"( now| everywhere| of .{1,30}| ?[(\[].{0,60}| \S{1,40}@\S{1,40})?\W{0,4}$",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex SignOutLabel { get; }

    [GeneratedRegex(Start + "(" + In + "|sso|authorize|authenticate|sessions?/new|openid-connect)" + End, Options, Timeout.Infinite)]
    private static partial Regex SignInUrl { get; }

    [GeneratedRegex(@"\b" + In + @"\b", Options, Timeout.Infinite)]
    private static partial Regex SignInTitle { get; }

    [GeneratedRegex(
        @"(^|[|:·–—‹›»]| - )\s{0,40}(please )?" + In + @"( required| to .{1,40})?\s{0,40}($|[|·–—‹›»]| - )",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex OnlySignInTitle { get; }

    [GeneratedRegex(
        "auth(?!ority|or$)|cookie|token|key|secret|passw|session|credential|jwt|signature|bearer|login|assertion|(^|[-_])(?<!fetch-)(sid|user|pass|access)($|[-_](?!agent|control))",
        Options,
        Timeout.Infinite
    )]
    private static partial Regex CredentialName { get; }

    /// <summary>Whether the user has given the crawl a login: any cookie, or a header whose name suggests a credential.</summary>
    public static bool IsGiven(FetchSettings settings) =>
        settings.GivenCookies.Count > 0 || settings.Headers.Any(static one => CredentialName.IsMatch(one.Name));

    /// <summary>Whether a header only selects the representation of the content.</summary>
    public static bool ChoosesContent(SiteHeader header) =>
        header.Name.ToLowerInvariant()
            is "accept"
                or "accept-language"
                or "accept-charset"
                or "user-agent"
                or "referer"
                or "x-requested-with";

    public static bool IsSignOut(CanonicalUrl url) => SignOutUrl.IsMatch(Uri.UnescapeDataString(url.PathAndQuery));

    public static bool IsSignOutLabel(string? label) =>
        SignOutLabel.IsMatch(string.Join(' ', HtmlText.Words(label, HtmlText.White + "\u00A0")));

    public static bool IsSignIn(CanonicalUrl url) =>
        SignInUrl.IsMatch(url.PathAndQuery) || url.Host.Split('.') is ["login" or "signin" or "sso" or "auth" or "accounts", _, _, ..];

    /// <summary>
    /// Whether a page is a sign-in page. A form for changing a password is not: it has several password fields, or a sign-out link.
    /// </summary>
    /// <param name="html">The page.</param>
    /// <param name="isRedirected">
    /// Whether a redirect has led to the page. If not, the test of its title is stricter: a whole part of the title must ask to sign in, as
    /// in "Log in | Example".
    /// </param>
    public static bool IsSignInPage(ReadOnlySpan<char> html, bool isRedirected)
    {
        var title = isRedirected ? SignInTitle : OnlySignInTitle;
        var (passwords, links, hasTitle) = (0, 0, false);
        for (var scanner = new HtmlScanner(html, Markup.Html); scanner.MoveNext(); )
        {
            var tag = scanner.Tag;
            if (tag.Is("a") && IsSignOutLabel(scanner.Label()))
            {
                return false;
            }

            passwords += tag.Is("input") && tag.Has("type", "password") && !tag.Has("autocomplete", "new-password") ? 1 : 0;
            links += tag.Is("a") ? 1 : 0;
            hasTitle |= (tag.Is("title") || tag.Is("h1")) && title.IsMatch(scanner.Text());
        }

        return passwords == 1 && (hasTitle || (isRedirected && links <= SignInLinksMax));
    }
}
