namespace Wetware.Membership.Boot;

/// <summary>The ways to find a first peer.</summary>
public enum BootKind
{
    /// <summary>At a known address.</summary>
    Static,

    /// <summary>By asking all members of a multicast group at once.</summary>
    Survey,

    /// <summary>
    /// By asking a multicast group, in steps that let ever more peers answer. The peers whose ids are nearest to the sender's answer first.
    /// </summary>
    GradualSurvey,

    /// <summary>By asking every address of a network.</summary>
    Crawl,

    /// <summary>By asking one address and port.</summary>
    Port,
}
