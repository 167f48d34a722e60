import Control.Concurrent (forkIO, threadDelay)
import Control.Monad (forever, when)
import Data.List (isInfixOf, isPrefixOf)
import System.IO

reply :: String -> String
reply [] = []
reply text@(first : rest) = case filter ((`isPrefixOf` text) . fst) changes of
  (old, new) : _ -> new ++ reply (drop (length old) text)
  [] -> first : reply rest
  where
    changes =
      [ ("\"src\"", "\"dest\""), ("\"dest\"", "\"src\""), ("\"msg_id\"", "\"in_reply_to\"")
      , (":\"init\"", ":\"init_ok\""), (":\"echo\"", ":\"echo_ok\"") ]

main :: IO ()
main = do
  hSetBuffering stdout LineBuffering
  forever $ do
    line <- getLine
    forkIO $ when ("\"echo\"" `isInfixOf` line) (threadDelay 50000) >> putStr (reply line ++ "\n")
