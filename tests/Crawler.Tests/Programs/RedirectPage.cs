namespace Wetware.Crawler.Tests.Programs;

/// <summary>A page with links, or a redirect to a target.</summary>
internal sealed record RedirectPage(int Status, int Target, int[] Links)
{
    public override string ToString() => Status == 200 ? $"links to [{string.Join(' ', Links)}]" : $"{Status} to {Target}";
}
