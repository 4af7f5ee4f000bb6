namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// A place in the code at which threads can switch; zero for none. No scheduling decision may depend on its number, which differs between
/// processes.
/// </summary>
internal readonly record struct SiteId(int Value)
{
    public SiteId(int number, SiteTraits traits)
        : this((number << 6) | (int)traits) { }

    public int Number => Value >> 6;

    public SiteTraits Traits => (SiteTraits)(Value & 63);

    public bool IsWrite => (Traits & SiteTraits.Writes) != 0;

    public bool IsInLibrary => (Traits & SiteTraits.InLibrary) != 0;
}

[Flags]
internal enum SiteTraits
{
    None = 0,

    /// <summary>The site is in the base library.</summary>
    InLibrary = 1,

    /// <summary>The site certainly changes memory.</summary>
    Writes = 2,

    /// <summary>The site is a plain access, not synchronization such as taking a lock or an atomic operation.</summary>
    Plain = 4,

    /// <summary>The site only starts or awaits a task.</summary>
    Awaits = 8,

    /// <summary>The site is neither in the base library nor in the user's code.</summary>
    InPackage = 16,

    /// <summary>The site has an <see cref="Ordering"/>.</summary>
    Orders = 32,
}
