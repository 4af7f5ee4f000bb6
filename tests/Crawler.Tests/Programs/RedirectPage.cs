namespace Wetware.Crawler.Tests.Programs;

/// <summary>A page with links, or a redirect to a target.</summary>
internal sealed record RedirectPage(int Status, int Target, int[] Links)
{
    /// <summary>What the URL answers after its first request; null if it does not change.</summary>
    public RedirectPage? Later { get; init; }

    public override string ToString() => Status == 200 ? $"links to [{string.Join(' ', Links)}]" : $"{Status} to {Target}";
}
