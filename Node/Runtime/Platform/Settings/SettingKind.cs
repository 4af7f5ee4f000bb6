namespace Wetware.Host.Platform.Settings;

/// <summary>How the value of a setting is written.</summary>
internal enum SettingKind
{
    /// <summary>True or false. A flag without a value means true.</summary>
    Flag,

    /// <summary>One value.</summary>
    Single,

    /// <summary>Any number of texts.</summary>
    List,

    /// <summary>Any number of texts of the form key=value.</summary>
    Map,
}
