namespace Wetware.Protocol.Queues;

/// <summary>The kind of a query.</summary>
internal enum QueryKind
{
    /// <summary>Finds a queue by its name.</summary>
    Find = 0,

    /// <summary>Returns the counts of a queue.</summary>
    Stats = 1,

    /// <summary>Returns messages from an offset on, without leasing them.</summary>
    Scan = 2,

    /// <summary>Returns all queues.</summary>
    Queues = 3,

    /// <summary>Returns the value of a key.</summary>
    Get = 4,

    /// <summary>Returns the keys with a prefix.</summary>
    List = 5,

    /// <summary>Returns the changes of keys with a prefix.</summary>
    Changes = 6,

    /// <summary>Returns the lanes of a crawl's queue: its parts for each host.</summary>
    Lanes = 7,
}
