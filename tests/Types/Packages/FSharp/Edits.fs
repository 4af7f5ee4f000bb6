namespace FSharpTypes

/// The types of a first build.
module Before =
    type Size =
        | Small = 0
        | Large = 1

    type Item = { Count: int }

    type Parcel<'T> =
        | Empty
        | Numbered of int
        | Sized of 'T

    [<Struct>]
    type Box =
        | Flat
        | Tall of size: Size

    type Tip = Tip of cents: int * note: string

/// The same types in a second build.
module After =
    type Size =
        | Small = 0
        | Medium = 1
        | Large = 2

    type Item = { Amount: int }

    type Parcel<'T> =
        | Sized of 'T
        | Empty
        | Numbered of int

    [<Struct>]
    type Box =
        | Flat
        | Tall of size: Size

    type RenamedTip = Tip of amount: int * note: string

module Dropped =
    type Tip = Tip of note: string
