namespace FSharpTypes

type Line = { Product: string; Count: int }

type Order =
    { Id: string
      Lines: Line list
      Note: string option
      First: Line option
      Tags: Set<string>
      Stock: Map<string, int> }

[<Struct>]
type Point = { X: int; Y: int }

type Payment =
    | Cash
    | Card of digits: int

type Bill = { Payment: Payment }

type Counter(start: int) =
    let mutable count = start
    member _.Count = count
    member _.Add() = count <- count + 1

type Secret() =
    let mutable count = 0
    member _.Show() = string count
    override _.ToString() = string count
    member _.Add(n: int) = count <- count + n

type Slot =
    | Vacant
    | Full of secret: Secret

type Shelf = { Slot: Slot }

module Values =
    let slot (n: int) =
        let secret = Secret()
        secret.Add n
        Full secret

    let order (n: int) (s: string) =
        let line = { Product = s; Count = n }

        { Id = s
          Lines = [ line; { line with Count = 1 } ]
          Note = (if n % 2 = 0 then Some s else None)
          First = (if n % 2 = 0 then Some line else None)
          Tags = set [ s; "b"; "c" ]
          Stock = Map [ s, n; "b", 2 ] }

    let bill (n: int) =
        { Payment = (if n % 2 = 0 then Cash else Card n) }

    let show (value: obj) = sprintf "%A" value
