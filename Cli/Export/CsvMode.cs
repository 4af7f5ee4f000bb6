namespace Wetware.Cli.Export;

/// <summary>How the values of a CSV file are escaped.</summary>
internal enum CsvMode
{
    /// <summary>Cells that a spreadsheet would read as formulas get an apostrophe in front, and control characters are escaped.</summary>
    Safe,

    /// <summary>As <see cref="Safe"/>, after the byte order mark by which Excel recognizes UTF-8.</summary>
    Excel,

    /// <summary>Values are unchanged.</summary>
    Raw,
}
