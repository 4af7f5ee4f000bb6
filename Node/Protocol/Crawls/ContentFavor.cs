namespace Wetware.Protocol.Crawls;

/// <summary>What the main content of a page favours where a part of it is in doubt.</summary>
public enum ContentFavor
{
    /// <summary>An article loses what surrounds its text. Manuals and lists keep all that may be content.</summary>
    Balance = 0,

    /// <summary>An article is only its body, without its title.</summary>
    Precision = 1,

    /// <summary>Every page keeps all that may be content.</summary>
    Recall = 2,
}
