namespace Wetware.Client;

/// <summary>A machine that takes the JSON of its application.</summary>
internal interface IJsonMachine
{
    /// <summary>Called before any other method.</summary>
    /// <exception cref="InvalidOperationException">One of its types is unknown.</exception>
    void Use(PayloadJson json);
}
